package io.statehouse.raft.archive;

import java.io.IOException;

/** Thrown when an object of an archive is missing, damaged, or written with an unknown key or format. A retry does not help. */
public final class BadObjectException extends IOException {
    /** Creates an exception whose message is the object's name followed by the problem, such as "is missing". */
    public BadObjectException(String name, String problem) {
        super("the archive object " + name + " " + problem);
    }

    BadObjectException(BadObjectException cause, String remedy) {
        super(cause.getMessage() + "; " + remedy, cause);
    }
}
