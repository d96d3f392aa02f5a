package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.KeyEvent;

/**
 * The metadata of a key's newest version, without its value.
 *
 * @param expiresMillis the wall time at which the value expires; 0 = never
 */
public record KeyHead(long version, CommitTs commitTs, boolean hasValue, long expiresMillis) {
    /** The head of a key that was never written. */
    public static final KeyHead NEVER = new KeyHead(0, CommitTs.ZERO, false);

    /** Returns the head of the event's key after the event. */
    public static KeyHead of(KeyEvent event, CommitTs commitTs) {
        return switch (event) {
            case KeyEvent.EntryPut put -> new KeyHead(put.version(), commitTs, true, put.expiresMillis());
            case KeyEvent.EntryDeleted deleted -> new KeyHead(deleted.version(), commitTs, false);
            case KeyEvent.EntryErased erased ->
                throw new IllegalArgumentException("an erased version cannot be a head");
        };
    }

    public KeyHead(long version, CommitTs commitTs, boolean hasValue) {
        this(version, commitTs, hasValue, 0);
    }

    /**
     * Returns whether the key has a value at a wall time. An expired value is absent even before its expiry commits.
     */
    public boolean hasValue(long wallMillis) {
        return hasValue && (expiresMillis == 0 || expiresMillis > wallMillis);
    }
}
