package io.statehouse.client;

import io.statehouse.proto.v1.ErasureTarget.Kind;

/**
 * A version in which {@link ErasureClient#find} found a text.
 *
 * @param timelineId the number of the timeline on which it was written; 0 is main
 * @param agentId the agent
 * @param key the key
 * @param version the version
 * @param commitTs the commit that wrote it
 * @param place where the text was found: {@code value} for the value; {@code name} for the key; {@code agent} for the
 *     agent id; {@code label} for the commit's labels or trace id; {@code actor}, which is removed only by an erasure
 *     that includes names; or {@code protected} for data that erasure keeps, such as a lease or a budget. With
 *     {@code label} and {@code actor}, the version's value may be unrelated to the text
 */
public record TextMatch(int timelineId, String agentId, String key, long version, long commitTs, String place) {
    /** {@return whether an erasure can remove the text from this place} */
    public boolean erasable() {
        return !place.equals("protected");
    }

    /**
     * {@return the target that erases this version and its commit's labels, or the whole key or agent if the text was
     * found in its name}
     *
     * @throws IllegalStateException if the match is not {@linkplain #erasable() erasable}
     */
    public ErasureTarget target() {
        if (!erasable()) {
            throw new IllegalStateException(
                    "the text in " + agentId + " " + key + " is protected and cannot be erased; skip this match");
        }
        return switch (place) {
            case "agent" -> ErasureTarget.agent(agentId);
            case "name" -> ErasureTarget.key(agentId, key);
            default ->
                new ErasureTarget(ErasureTarget.of(Kind.VERSION, agentId, key)
                        .setVersion(version)
                        .setTimelineId(timelineId)
                        .setCommitTs(commitTs));
        };
    }
}
