package io.statehouse.client;

import java.time.Duration;

/**
 * The cluster's horizon, and what it has removed so far.
 *
 * @param age the age beyond which a commit whose versions are all gone keeps only its hash and time, or zero if off
 * @param hollowCommits the number of such commits
 * @param droppedNames how many deleted keys have lost their name
 * @param caughtUp whether the horizon has visited every commit that it may
 * @param suspended whether a restore has suspended the horizon, until {@link AdminClient#resumeDeletion}
 */
public record Horizon(Duration age, long hollowCommits, long droppedNames, boolean caughtUp, boolean suspended) {
    /**
     * Creates a horizon that is not suspended.
     *
     * @param age the age, or zero if off
     * @param hollowCommits the number of hollow commits
     * @param droppedNames how many deleted keys have lost their name
     * @param caughtUp whether the horizon has visited every commit that it may
     */
    public Horizon(Duration age, long hollowCommits, long droppedNames, boolean caughtUp) {
        this(age, hollowCommits, droppedNames, caughtUp, false);
    }
}
