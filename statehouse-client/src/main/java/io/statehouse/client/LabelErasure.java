package io.statehouse.client;

import java.util.List;

/**
 * The sessions that have a label, and the receipts of their erasure. Unlike a receipt, it names the sessions.
 *
 * @param sessions the sessions that have the label, or that have a run with it
 * @param held whether a hold on the label is set; it stays until it is lifted and the erasure is repeated
 * @param receipts the receipts for the sessions and the label, oldest first; empty in a preview
 */
public record LabelErasure(List<Session> sessions, boolean held, List<Erasure> receipts) {
    /** Copies the lists. */
    public LabelErasure {
        sessions = List.copyOf(sessions);
        receipts = List.copyOf(receipts);
    }

    /**
     * A session with the label.
     *
     * @param id the session ID
     * @param runs the number of its runs that have the label, or inherit it from the session
     * @param shared whether the session or one of its runs has another value for the label, such as another user
     * @param running whether a live worker owns one of its runs
     * @param kept whether it was not erased because it is shared or its owner is unknown
     * @param ownerUnknown whether its conversation is stored and its labels are gone, so that it may or may not have the label
     */
    public record Session(String id, int runs, boolean shared, boolean running, boolean kept, boolean ownerUnknown) {
        /**
         * Creates a session whose labels are known.
         *
         * @param id the session ID
         * @param runs the number of its runs with the label
         * @param shared whether it has another value for the label
         * @param running whether a live worker owns one of its runs
         * @param kept whether it was not erased
         */
        public Session(String id, int runs, boolean shared, boolean running, boolean kept) {
            this(id, runs, shared, running, kept, false);
        }
    }

    /** The treatment of shared sessions, which can only be erased whole. */
    public enum Shared {
        /** Fails before anything is erased. */
        REFUSE,
        /** Erases everything else. */
        KEEP,
        /** Erases them, including the other users' turns. */
        ERASE
    }

    /** Follows the erasure of a label. An exception stops the erasure, which can then be repeated. */
    public interface Listener {
        /**
         * Called once, before anything is erased.
         *
         * @param sessionIds the sessions that will be erased
         */
        default void beforeErasure(List<String> sessionIds) {}

        /**
         * Called before a session is erased, while a repeated call would still find it. Erase other data under its ID here.
         *
         * @param sessionId the session
         */
        default void beforeSession(String sessionId) {}

        /**
         * Called after each batch of sessions.
         *
         * @param erased the number of sessions erased so far
         * @param total the number of sessions to erase
         */
        default void progress(int erased, int total) {}
    }
}
