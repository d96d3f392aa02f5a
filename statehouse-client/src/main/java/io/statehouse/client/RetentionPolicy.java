package io.statehouse.client;

import java.time.Duration;

/**
 * The limits on how much history a namespace keeps. Each rule removes history independently of the others. The latest
 * version of every key and the last ten seconds of history always remain readable.
 *
 * @param maxAge how far back in time historical reads are possible, with millisecond precision, or zero for no age
 *     limit
 * @param maxCommits the number of the namespace's most recent commits as of which reads are possible, or 0 for no limit
 * @param keepVersions the number of most recent versions to keep per key, or 0 for no limit
 * @param idle the time without a write after which sessions and adapter threads are deleted, or zero to keep them
 */
public record RetentionPolicy(Duration maxAge, long maxCommits, long keepVersions, Duration idle) {
    /** A policy that keeps all history. */
    public static final RetentionPolicy NONE = new RetentionPolicy(Duration.ZERO, 0, 0);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if any limit is negative
     */
    public RetentionPolicy {
        if (maxAge.isNegative() || maxCommits < 0 || keepVersions < 0) {
            throw new IllegalArgumentException(
                    "a rule is negative: " + maxAge + ", " + maxCommits + " commits, " + keepVersions + " versions");
        }
        if (idle.isNegative()) {
            throw new IllegalArgumentException("the idle time is negative: " + idle);
        }
    }

    /**
     * Creates a policy under which conversations never expire.
     *
     * @param maxAge how long history is kept, or zero for no limit
     * @param maxCommits the number of commits to keep, or 0 for no limit
     * @param keepVersions the number of versions to keep per key, or 0 for no limit
     */
    public RetentionPolicy(Duration maxAge, long maxCommits, long keepVersions) {
        this(maxAge, maxCommits, keepVersions, Duration.ZERO);
    }

    /**
     * {@return a copy with the given age limit}
     *
     * @param age how long history is kept, or zero for no limit
     */
    public RetentionPolicy maxAge(Duration age) {
        return new RetentionPolicy(age, maxCommits, keepVersions, idle);
    }

    /**
     * {@return a copy with the given limit on the namespace's commits}
     *
     * @param commits the number of commits to keep, or 0 for no limit
     */
    public RetentionPolicy maxCommits(long commits) {
        return new RetentionPolicy(maxAge, commits, keepVersions, idle);
    }

    /**
     * {@return a copy with the given limit on versions per key}
     *
     * @param versions the number of versions to keep, or 0 for no limit
     */
    public RetentionPolicy keepVersions(long versions) {
        return new RetentionPolicy(maxAge, maxCommits, versions, idle);
    }

    /**
     * {@return a copy under which idle conversations expire} Setting it needs feature level 14.
     *
     * @param time how long a session or an adapter thread is kept after its last write, or zero for no limit
     */
    public RetentionPolicy idle(Duration time) {
        return new RetentionPolicy(maxAge, maxCommits, keepVersions, time);
    }

    /** {@return whether any rule removes history} */
    public boolean removesHistory() {
        return !maxAge.isZero() || maxCommits > 0 || keepVersions > 0;
    }

    /** {@return the rules, with the idle time only if it is set} */
    @Override
    public String toString() {
        return "RetentionPolicy[maxAge=" + maxAge + ", maxCommits=" + maxCommits + ", keepVersions=" + keepVersions
                + (idle.isZero() ? "" : ", idle=" + idle) + "]";
    }
}
