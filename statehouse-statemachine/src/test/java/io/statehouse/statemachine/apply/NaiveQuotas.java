package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What quotas must come to: everything is counted anew each time. */
final class NaiveQuotas {
    private final Map<Space, Quota> quotas = new HashMap<>();
    private final Set<Space> counted = new HashSet<>();

    private record Space(TimelineId timeline, String namespace) {
        private static Space of(Agent agent) {
            return new Space(agent.timeline(), agent.namespace());
        }
    }

    /** @param living the timelines of all namespaces */
    void set(SetQuota set, Map<TimelineId, String> living) {
        quotas.put(new Space(TimelineId.MAIN, set.namespace()), set.quota());
        living.forEach((timeline, namespace) -> {
            if (namespace.equals(set.namespace())) {
                quotas.put(new Space(timeline, namespace), set.quota());
            }
        });
    }

    void fork(TimelineId parent, TimelineId made, String namespace) {
        Quota quota = quotas.get(new Space(parent, namespace));
        if (quota != null) {
            quotas.put(new Space(made, namespace), quota);
            counted.add(new Space(made, namespace));
        }
    }

    /** No log of a test has more keys than one tick counts. */
    void tick() {
        counted.addAll(quotas.keySet());
    }

    /** @param created the commits that made the timelines: what was written before them counts where it was written */
    @Nullable
    Reply firstExceeded(
            List<KeyEvent> events, Map<Key, List<StoredEntry>> before, Function<TimelineId, CommitTs> created) {
        List<Space> spaces = events.stream()
                .map(event -> Space.of(event.key().agent()))
                .distinct()
                .filter(counted::contains)
                .toList();
        if (spaces.isEmpty()) {
            return null;
        }
        Map<Key, Long> sizes = new HashMap<>();
        before.forEach((key, history) -> {
            StoredEntry last = history.getLast();
            if (last.commitTs().isAfter(created.apply(key.agent().timeline()))) {
                sizes.put(key, size(key, last.value()));
            }
        });
        Map<Key, Long> after = new HashMap<>(sizes);
        events.forEach(event ->
                after.put(event.key(), event instanceof KeyEvent.EntryPut put ? size(event.key(), put.value()) : 0));
        for (Space space : spaces) {
            Quota quota = quotas.getOrDefault(space, Quota.NONE);
            long bytes = bytes(space, after);
            long agents = agents(space, after);
            if (quota.bytesMax() > 0 && bytes > quota.bytesMax() && bytes > bytes(space, sizes)) {
                return new Reply.LimitExceeded(Limits.BYTES_QUOTA, quota.bytesMax(), bytes, space.namespace());
            }
            if (quota.agentsMax() > 0 && agents > quota.agentsMax() && agents > agents(space, sizes)) {
                return new Reply.LimitExceeded(Limits.AGENTS_QUOTA, quota.agentsMax(), agents, space.namespace());
            }
        }
        return null;
    }

    private static long size(Key key, @Nullable JsonBytes value) {
        return value == null ? 0 : (long) KeyCodec.ofKey(key).length + value.length();
    }

    private static long bytes(Space space, Map<Key, Long> sizes) {
        return sizes.entrySet().stream()
                .filter(one -> Space.of(one.getKey().agent()).equals(space))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static long agents(Space space, Map<Key, Long> sizes) {
        return sizes.keySet().stream()
                .map(Key::agent)
                .filter(agent -> Space.of(agent).equals(space))
                .distinct()
                .count();
    }
}
