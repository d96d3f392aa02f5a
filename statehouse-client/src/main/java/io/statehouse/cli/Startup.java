package io.statehouse.cli;

import java.util.Arrays;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Disables features that benefit only long-running processes, and logging that would clutter stderr. */
final class Startup {
    /** The prefix of the network library's settings inside gRPC's shaded copy. */
    private static final String NETTY = "io.grpc.netty.shaded.io.netty.";

    private Startup() {}

    static void prepare(boolean isDebugging, String... args) {
        if (!isDebugging) {
            // A command reports its failure in one line; the network library's log is only useful for debugging.
            Logger.getLogger("").setLevel(Level.OFF);
        }
        // The allocator's flight recorder events load additional JDK classes.
        setUnlessSet(NETTY + "jfr.enabled", "false");
        // Leak detection records a stack trace for one buffer in 128, and this program manages no buffers itself.
        setUnlessSet(NETTY + "leakDetection.level", "disabled");
        if (!Arrays.asList(args).contains("bench")) {
            // The native transport would have to be extracted to a temporary file first.
            setUnlessSet(NETTY + "transport.noNative", "true");
        }
    }

    private static void setUnlessSet(String name, String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }
}
