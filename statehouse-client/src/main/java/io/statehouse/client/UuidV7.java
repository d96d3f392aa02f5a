package io.statehouse.client;

import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Generates monotonic version 7 UUIDs (RFC 9562) from a millisecond timestamp, a counter and random bits. */
final class UuidV7 {
    private static final int COUNTER_BITS = 12;
    private static final int RANDOM_BYTES = 64 * Long.BYTES;
    private static final long VERSION = 7L << COUNTER_BITS;
    private static final long VARIANT = 1L << 63;
    private static final long RANDOM_MASK = (1L << 62) - 1;
    private static final long MILLIS_BITS = (1L << 48) - 1;

    private final InstantSource clock;
    private final RandomGenerator random;

    // Guarded by this. The timestamp and counter of the last id, packed so that a later id has a larger value.
    private long last;

    /** Unused random bytes; guarded by this. Generating them for many ids costs little more than for one. */
    private final ByteBuffer randomBytes = ByteBuffer.allocate(RANDOM_BYTES).limit(0);

    UuidV7(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    String next() {
        long tick = nextTick();
        long high = ((tick >>> COUNTER_BITS & MILLIS_BITS) << 16) | VERSION | (tick & ((1 << COUNTER_BITS) - 1));
        long low = VARIANT | (nextRandom() & RANDOM_MASK);
        return new UUID(high, low).toString();
    }

    // A full counter borrows from the next millisecond; a clock that went back is ignored until it has caught up.
    private synchronized long nextTick() {
        last = Math.max(last + 1, clock.millis() << COUNTER_BITS);
        return last;
    }

    private synchronized long nextRandom() {
        if (!randomBytes.hasRemaining()) {
            random.nextBytes(randomBytes.array());
            randomBytes.clear();
        }
        return randomBytes.getLong();
    }
}
