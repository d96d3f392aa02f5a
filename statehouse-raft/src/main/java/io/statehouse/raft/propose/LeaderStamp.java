package io.statehouse.raft.propose;

import io.statehouse.statemachine.command.Stamp;
import java.time.InstantSource;
import java.util.random.RandomGenerator;

/** The only source of time and randomness for a log entry. Replicas read both from the log. */
public final class LeaderStamp {
    private static final int SALT_BYTES = 16;

    private final InstantSource clock;
    private final RandomGenerator random;

    public LeaderStamp(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    public Stamp next() {
        var salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new Stamp(clock.millis(), salt);
    }
}
