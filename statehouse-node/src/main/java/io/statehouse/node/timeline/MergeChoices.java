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
 * What a merge does with keys that both have changed, and with others that its caller names.
 *
 * @param agent only what this one has changed is merged, and the rest stays for later merges; null = all
 * @param conflicts for keys without a decision of their own
 * @param decisions by the keys of the timeline
 */
public record MergeChoices(@Nullable String agent, Choice conflicts, Map<Key, Decision> decisions) {
    /** What to do with all of them. As in git, ours is what is merged into. */
    public enum Choice {
        REFUSE,
        /** Leave what the parent holds. */
        OURS,
        /** Take what the timeline holds. Of a list: its items come behind those of the parent. */
        THEIRS
    }

    /** What to do with one key. */
    public sealed interface Decision {
        record Ours() implements Decision {}

        record Theirs() implements Decision {}

        record Other(JsonBytes value) implements Decision {}
    }

    public MergeChoices {
        decisions = Map.copyOf(decisions);
    }

    /** Refuses a decision about a key that does not differ: it may be misspelled. */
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

    /** What to do with a key that differs; an unresolved conflict is refused. */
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

    /** The same for the same choices, and for no others. */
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
