package io.statehouse.raft;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls POSIX {@code _exit}, which ends the process without running native exit handlers, since those can hang.
 *
 * <p>Uses {@code java.lang.foreign}, which is final as of Java 22, through reflection so that the code also runs on 21.
 */
final class ImmediateExit {
    private static final Logger LOG = LoggerFactory.getLogger(ImmediateExit.class);

    private static final int JAVA_MIN = 22;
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
            EXIT.invoke(status);
        } catch (Throwable e) {
            LOG.error("the process could not exit immediately", e);
        }
    }

    private static @Nullable MethodHandle find() {
        if (Runtime.version().feature() < JAVA_MIN) {
            return null;
        }
        try {
            Class<?> linkerType = foreign("Linker");
            Class<?> segmentType = foreign("MemorySegment");
            Class<?> descriptorType = foreign("FunctionDescriptor");
            Object linker = linkerType.getMethod("nativeLinker").invoke(null);
            Object lookup = linkerType.getMethod("defaultLookup").invoke(linker);
            var address = (Optional<?>)
                    foreign("SymbolLookup").getMethod("find", String.class).invoke(lookup, "_exit");
            Object layouts = Array.newInstance(foreign("MemoryLayout"), 1);
            Array.set(layouts, 0, foreign("ValueLayout").getField("JAVA_INT").get(null));
            Object descriptor =
                    descriptorType.getMethod("ofVoid", layouts.getClass()).invoke(null, layouts);
            Object options = Array.newInstance(foreign("Linker$Option"), 0);
            var handle = (MethodHandle) linkerType
                    .getMethod("downcallHandle", segmentType, descriptorType, options.getClass())
                    .invoke(linker, address.orElseThrow(), descriptor, options);
            return handle.asType(MethodType.methodType(void.class, int.class));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("immediate exit is unavailable; the process will be halted instead, and killed if that hangs", e);
            return null;
        }
    }

    private static Class<?> foreign(String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + name);
    }
}
