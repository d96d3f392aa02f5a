package io.statehouse.cluster;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Tracks the log files of the nodes that this JVM has started since the last reset, to help diagnose a failed test. */
public final class NodeLogs {
    private static final Set<Path> LOGS = new LinkedHashSet<>();

    private NodeLogs() {}

    static synchronized void add(Path log) {
        LOGS.add(log);
    }

    /** Returns the files in the order in which their nodes were first started. */
    public static synchronized List<Path> all() {
        return List.copyOf(LOGS);
    }

    /** Clears the list. */
    public static synchronized void forget() {
        LOGS.clear();
    }
}
