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
 */
public record RetentionPolicy(Duration maxAge, long maxCommits, long keepVersions) {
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
    }

    /**
     * {@return a copy with the given age limit}
     *
     * @param age how long history is kept, or zero for no limit
     */
    public RetentionPolicy maxAge(Duration age) {
        return new RetentionPolicy(age, maxCommits, keepVersions);
    }

    /**
     * {@return a copy with the given limit on the namespace's commits}
     *
     * @param commits the number of commits to keep, or 0 for no limit
     */
    public RetentionPolicy maxCommits(long commits) {
        return new RetentionPolicy(maxAge, commits, keepVersions);
    }

    /**
     * {@return a copy with the given limit on versions per key}
     *
     * @param versions the number of versions to keep, or 0 for no limit
     */
    public RetentionPolicy keepVersions(long versions) {
        return new RetentionPolicy(maxAge, maxCommits, versions);
    }
}
