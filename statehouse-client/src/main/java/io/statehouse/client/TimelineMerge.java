package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.MergeDecision;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The immutable options for merging a timeline into its parent. Start with {@link #of}.
 *
 * <p>By default, a key that both sides changed causes the whole merge to be refused. Any key reported by
 * {@link TimelineClient#compare} can be resolved individually, even one that only the timeline changed.
 */
public final class TimelineMerge {
    private final String timeline;
    private final MergeChoice conflicts;
    private final Map<StateKey, MergeDecision> decisions;

    private TimelineMerge(String timeline, MergeChoice conflicts, Map<StateKey, MergeDecision> decisions) {
        this.timeline = timeline;
        this.conflicts = conflicts;
        this.decisions = decisions;
    }

    /**
     * {@return options for a merge that is refused on any conflict}
     *
     * @param timeline the timeline's name
     */
    public static TimelineMerge of(String timeline) {
        return new TimelineMerge(timeline, MergeChoice.REFUSE, Map.of());
    }

    /**
     * {@return a copy with a default resolution for conflicts}
     *
     * @param choice the resolution for conflicts that are not resolved individually
     */
    public TimelineMerge conflicts(MergeChoice choice) {
        return new TimelineMerge(timeline, choice, decisions);
    }

    /**
     * {@return a copy that merges only one agent's changes} Other changes remain on the timeline for later merges.
     *
     * @param agentId the agent ID, which must not be that of a system agent (starting with {@code @})
     */
    public TimelineMerge onlyAgent(String agentId) {
        return with(agentId, "", MergeDecision.newBuilder());
    }

    /**
     * {@return a copy that keeps the parent's value for a key}
     *
     * @param agentId the agent ID
     * @param key the key
     */
    public TimelineMerge ours(String agentId, String key) {
        return with(agentId, key, MergeDecision.newBuilder().setChoice(wire(MergeChoice.OURS)));
    }

    /**
     * {@return a copy that takes the timeline's value for a key}
     *
     * @param agentId the agent ID
     * @param key the key
     */
    public TimelineMerge theirs(String agentId, String key) {
        return with(agentId, key, MergeDecision.newBuilder().setChoice(wire(MergeChoice.THEIRS)));
    }

    /**
     * {@return a copy that resolves a key to a new value}
     *
     * @param agentId the agent ID
     * @param key the key, which must not be a list
     * @param value the merged value
     */
    public TimelineMerge value(String agentId, String key, Json value) {
        return with(agentId, key, MergeDecision.newBuilder().setJson(ByteString.copyFromUtf8(value.text())));
    }

    private TimelineMerge with(String agentId, String key, MergeDecision.Builder decision) {
        var more = new LinkedHashMap<>(decisions);
        more.put(
                StateKey.of(agentId, key),
                decision.setAgentId(agentId).setKey(key).build());
        return new TimelineMerge(timeline, conflicts, more);
    }

    private static io.statehouse.proto.v1.MergeChoice wire(MergeChoice choice) {
        return io.statehouse.proto.v1.MergeChoice.valueOf("MERGE_CHOICE_" + choice);
    }

    String timeline() {
        return timeline;
    }

    io.statehouse.proto.v1.MergeChoice conflicts() {
        return wire(conflicts);
    }

    Iterable<MergeDecision> decisions() {
        return decisions.values();
    }
}
