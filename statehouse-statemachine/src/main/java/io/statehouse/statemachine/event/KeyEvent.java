package io.statehouse.statemachine.event;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;

/** A fact about one key. The only thing that changes state. */
public sealed interface KeyEvent {
    Key key();

    /** The key's version after this event. */
    long version();

    /**
     * The key got a value.
     *
     * @param expiresMillis the wall time from which on it does not hold it any more; 0 = it does until it is written again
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
     * A version that has no row: retention removed it, or its name was erased. Only read, never decided.
     *
     * @param wasPut it was a value; else the loss of one
     */
    record EntryErased(Key key, long version, boolean wasPut) implements KeyEvent {}
}
