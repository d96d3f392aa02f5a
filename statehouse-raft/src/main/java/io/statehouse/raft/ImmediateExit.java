package io.statehouse.raft;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls POSIX {@code _exit}, which ends the process without running native exit handlers, since those can hang. */
final class ImmediateExit {
    private static final Logger LOG = LoggerFactory.getLogger(ImmediateExit.class);

    private static final @Nullable MethodHandle EXIT = find();

    private ImmediateExit() {}

    static boolean isAvailable() {
        return EXIT != null;
    }

    /** Exits the process with the given status. Returns instead if {@link #isAvailable} is false. */
    static void now(int status) {
        if (EXIT == null) {
            return;
        }
        try {
            EXIT.invokeExact(status);
        } catch (Throwable e) {
            LOG.error("the process could not exit immediately", e);
        }
    }

    /** Returns null on a platform that has no native linker. */
    @SuppressWarnings("restricted") // The signature matches that of _exit.
    private static @Nullable MethodHandle find() {
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("_exit"), FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));
        } catch (RuntimeException e) {
            LOG.warn("immediate exit is unavailable; the process will be halted instead, and killed if that hangs", e);
            return null;
        }
    }
}
