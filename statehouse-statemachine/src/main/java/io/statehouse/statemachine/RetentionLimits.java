package io.statehouse.statemachine;

/**
 * The retention policy of a namespace. Each rule removes history independently; 0 disables a rule.
 *
 * @param maxAgeMillis the state at any time within this age stays readable
 * @param maxCommits the state at each of this many latest commits of the namespace stays readable
 * @param keepVersions this many latest versions of each key are kept
 * @param idleMillis conversations expire after this long without a write; the core only stores this rule
 */
public record RetentionLimits(long maxAgeMillis, long maxCommits, long keepVersions, long idleMillis) {
    /** The policy that keeps all history. */
    public static final RetentionLimits NONE = new RetentionLimits(0, 0, 0);

    /** Creates a policy under which conversations never expire. */
    public RetentionLimits(long maxAgeMillis, long maxCommits, long keepVersions) {
        this(maxAgeMillis, maxCommits, keepVersions, 0);
    }

    public boolean removesHistory() {
        return maxAgeMillis > 0 || isCounting();
    }

    /** Returns whether the policy counts commits or versions, so that every commit must be inspected. */
    public boolean isCounting() {
        return maxCommits > 0 || keepVersions > 0;
    }
}
