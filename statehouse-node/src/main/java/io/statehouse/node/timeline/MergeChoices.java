package io.statehouse.node.timeline;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The caller's resolutions for a merge, for conflicting keys and for any other keys that it names.
 *
 * @param agent the only agent to merge, leaving the rest for later merges; null for all
 * @param conflicts the default for conflicts without their own decision
 * @param decisions the decisions, by key on the timeline
 */
public record MergeChoices(@Nullable String agent, Choice conflicts, Map<Key, Decision> decisions) {
    /** The default resolution of conflicts. As in git, ours is the target of the merge. */
    public enum Choice {
        REFUSE,
        /** Keeps the parent's value. */
        OURS,
        /** Takes the timeline's value. A list's items are appended after the parent's. */
        THEIRS
    }

    /** The resolution for one key. */
    public sealed interface Decision {
        record Ours() implements Decision {}

        record Theirs() implements Decision {}

        record Other(JsonBytes value) implements Decision {}
    }

    public MergeChoices {
        decisions = Map.copyOf(decisions);
    }

    /** Rejects a decision for a key that does not differ, since it may be misspelled. */
    void requireKnown(List<MergeService.Difference> changes) {
        Set<Key> differing = changes.stream()
                .map(MergeService.Difference::key)
                .filter(key -> !LayerKeys.followsEvents(key))
                .collect(Collectors.toSet());
        for (Key key : decisions.keySet()) {
            if (!differing.contains(key)) {
                boolean isLeft = agent != null && !agent.equals(key.agent().id());
                throw Refusals.invalid(
                        "decisions",
                        "key " + key.name() + " of " + key.agent().id()
                                + (isLeft
                                        ? " has a decision, but only agent " + agent + " is being merged"
                                        : " does not differ between the timeline and its parent"));
            }
        }
    }

    /** Returns the resolution for a differing key, or throws for an unresolved conflict. */
    Decision of(MergeService.Difference change) {
        Key key = change.key();
        Decision own = decisions.get(LayerKeys.followsEvents(key) ? key.agent().key(LayerKeys.EVENTS) : key);
        if (own != null) {
            return own;
        }
        Decision ofGroup = decisions.get(change.group());
        if (ofGroup != null) {
            // A value given for a list's key replaces the list, so the timeline's changes to its items apply.
            return ofGroup instanceof Decision.Ours ? ofGroup : new Decision.Theirs();
        }
        return switch (change.isConflict() ? conflicts : Choice.THEIRS) {
            case OURS -> new Decision.Ours();
            case THEIRS -> new Decision.Theirs();
            case REFUSE -> throw Refusals.changedOnBoth(change.group(), "; compare them and choose one");
        };
    }

    /** Returns a hash that identifies these choices. */
    String digest() {
        StringBuilder text = new StringBuilder(agent == null ? "" : agent + '\0').append(conflicts.name());
        new TreeMap<>(decisions)
                .forEach((key, decision) -> text.append('\0')
                        .append(key.agent().id())
                        .append('\0')
                        .append(key.name())
                        .append('\0')
                        .append(
                                decision instanceof Decision.Other other
                                        ? HexFormat.of().formatHex(other.value().sha256())
                                        : decision.getClass().getSimpleName()));
        return HexFormat.of().formatHex(Sha256.of(text.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
