package io.statehouse.client;

/**
 * A key that was changed on a timeline and differs from the parent's.
 *
 * @param agentId the agent that owns the key
 * @param key the key's name on the timeline
 * @param version its version on the timeline
 * @param parentVersion its version on the parent, or 0 if it was never written there
 * @param baseVersion its version on the timeline at the fork or last merge, or 0 if it had none
 * @param isDeleted whether it has no value on the timeline
 * @param appended the number of items appended on the timeline, or 0 if the key is not a list or was overwritten
 * @param isConflict whether the parent has also changed it since the fork or last merge
 * @param parentKey its name on the parent, which differs from {@code key} for a list item that a merge has renumbered
 */
public record TimelineChange(
        String agentId,
        String key,
        long version,
        long parentVersion,
        long baseVersion,
        boolean isDeleted,
        int appended,
        boolean isConflict,
        String parentKey) {
    /**
     * Creates a change to a key that has the same name on the parent.
     *
     * @param agentId the agent that owns the key
     * @param key the key's name
     * @param version its version on the timeline
     * @param parentVersion its version on the parent
     * @param baseVersion its version at the fork or last merge
     * @param isDeleted whether it has no value on the timeline
     * @param appended the number of items appended on the timeline
     * @param isConflict whether the parent has also changed it
     */
    public TimelineChange(
            String agentId,
            String key,
            long version,
            long parentVersion,
            long baseVersion,
            boolean isDeleted,
            int appended,
            boolean isConflict) {
        this(agentId, key, version, parentVersion, baseVersion, isDeleted, appended, isConflict, key);
    }
}
