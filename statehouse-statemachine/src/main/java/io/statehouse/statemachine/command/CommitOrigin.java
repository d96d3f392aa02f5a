package io.statehouse.statemachine.command;

import java.util.List;

/** The actor, trace and labels of a transaction, recorded with its commit. Unknown fields are empty. */
public record CommitOrigin(String actor, String traceId, List<Label> labels) {
    public static final CommitOrigin NONE = new CommitOrigin("", "", List.of());

    public CommitOrigin {
        labels = List.copyOf(labels);
    }

    /** A name-value pair for finding events. */
    public record Label(String name, String value) {}
}
