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
 * @param place where the text was found: {@code value} for the value; {@code name} for the key or the agent id;
 *     {@code label} for the commit's labels or trace id; or {@code actor}, which is removed only by an erasure that
 *     includes names. With {@code label} and {@code actor}, the version's value may be unrelated to the text
 */
public record TextMatch(int timelineId, String agentId, String key, long version, long commitTs, String place) {
    /**
     * {@return the target that erases this version and its commit's labels, or the whole key if the text was found in
     * the key's name}
     */
    public ErasureTarget target() {
        return place.equals("name")
                ? ErasureTarget.key(agentId, key)
                : new ErasureTarget(ErasureTarget.of(Kind.VERSION, agentId, key)
                        .setVersion(version)
                        .setTimelineId(timelineId)
                        .setCommitTs(commitTs));
    }
}
