package io.statehouse.raft.archive;

import java.io.IOException;

/** Thrown when an object of an archive is missing, damaged, or written with an unknown key or format. A retry does not help. */
public final class BadObjectException extends IOException {
    private final Kind kind;

    /** The reason why an object cannot be used. */
    public enum Kind {
        MISSING,
        DAMAGED,
        /** The object may be intact, but the reader lacks its key or does not know its format. */
        UNREADABLE
    }

    /** Creates an exception for a damaged object, whose message is the object's name followed by the problem. */
    public BadObjectException(String name, String problem) {
        this(Kind.DAMAGED, name, problem);
    }

    BadObjectException(Kind kind, String name, String problem) {
        super("the archive object " + name + " " + problem);
        this.kind = kind;
    }

    BadObjectException(BadObjectException cause, String remedy) {
        super(cause.getMessage() + "; " + remedy, cause);
        this.kind = cause.kind;
    }

    public Kind kind() {
        return kind;
    }
}
