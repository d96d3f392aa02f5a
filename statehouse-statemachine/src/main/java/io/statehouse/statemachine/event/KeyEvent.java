package io.statehouse.statemachine.event;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;

/** A recorded change to one key. Keys change only through these events. */
public sealed interface KeyEvent {
    Key key();

    /** Returns the key's version after this event. */
    long version();

    /**
     * The key was set to a value.
     *
     * @param expiresMillis the wall time at which the value expires; 0 = never
     */
    record EntryPut(Key key, long version, JsonBytes value, long expiresMillis) implements KeyEvent {
        public EntryPut(Key key, long version, JsonBytes value) {
            this(key, version, value, 0);
        }

        public boolean expires() {
            return expiresMillis != 0;
        }
    }

    /**
     * The key lost its value, or was marked deleted without having had one.
     *
     * @param isExpiry the key expired; no client deleted it
     * @param isErasedPut the event was a put until an erasure removed its value
     */
    record EntryDeleted(Key key, long version, boolean isExpiry, boolean isErasedPut) implements KeyEvent {
        public EntryDeleted(Key key, long version, boolean isExpiry) {
            this(key, version, isExpiry, false);
        }

        public EntryDeleted(Key key, long version) {
            this(key, version, false);
        }
    }

    /**
     * A version that has no row, because retention removed it or its name was erased. It appears only when the journal
     * is read; the decider never produces it.
     *
     * @param wasPut true if the version was a put, false if it was a delete
     */
    record EntryErased(Key key, long version, boolean wasPut) implements KeyEvent {}
}
