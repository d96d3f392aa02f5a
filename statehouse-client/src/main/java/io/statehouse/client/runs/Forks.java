package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Commit;
import io.statehouse.client.NewTimeline;
import io.statehouse.client.Read;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.Timeline;
import io.statehouse.client.TimelineClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The temporary timelines of a rerun: one without side effects per step and namespace, created on first use. */
final class Forks {
    /** Removes the timelines of a rerun whose process died. */
    private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

    private record Place(Object endpoints, String namespace, String step) {}

    private record Fork(TimelineClient owner, String name, StatehouseClient view) {}

    private final Map<Place, Fork> forks = new HashMap<>();

    /** Returns a client on the step's timeline: the state at {@code moment}, or else only the values in {@code seeds}. */
    StatehouseClient of(StatehouseClient origin, String step, Read moment, @Nullable List<JsonObject> seeds) {
        var place = new Place(origin.options().endpoints(), origin.options().namespace(), step);
        Fork fork = forks.get(place);
        if (fork == null) {
            String name = "rerun-" + UUID.randomUUID();
            NewTimeline timeline = NewTimeline.of(name).timeToLive(TIME_TO_LIVE).withoutEffects();
            StatehouseClient main = origin.onTimeline(Timeline.MAIN);
            if (seeds == null) {
                origin.timelines().create(timeline.from(moment));
            } else {
                createEmpty(main, timeline);
            }
            fork = new Fork(main.timelines(), name, main.onTimeline(name));
            forks.put(place, fork);
            seed(fork.view(), seeds == null ? List.of() : seeds);
        }
        return fork.view();
    }

    void deleteAll() {
        for (Fork fork : forks.values()) {
            try {
                fork.owner().delete(fork.name());
            } catch (StatehouseException failure) {
                Journals.LOG.log(
                        System.Logger.Level.WARNING,
                        "the timeline " + fork.name() + " stays until it expires",
                        failure);
            }
        }
        forks.clear();
    }

    private static void createEmpty(StatehouseClient main, NewTimeline timeline) {
        try {
            main.timelines().create(timeline.from(Read.linearizable().asOf(0)));
        } catch (StatehouseException.Refused refusal) {
            if (refusal.code() != RefusalCode.COMPACTED) {
                throw refusal;
            }
            // Retention has removed the empty past, so scans also see today's keys.
            main.timelines().create(timeline);
        }
    }

    /** Writes the first version that the step read of each key, in the original order, since scans can sort by recency. */
    private static void seed(StatehouseClient fork, List<JsonObject> values) {
        Set<StateKey> seen = new HashSet<>();
        Map<Long, Commit.Builder> commits = new TreeMap<>();
        for (JsonObject value : values) {
            StateKey key = StateKey.of(Trees.text(value, "agent"), Trees.text(value, "key"));
            if (Trees.text(value, "namespace").equals(fork.options().namespace()) && seen.add(key)) {
                Commit.Builder commit =
                        commits.computeIfAbsent(Trees.number(value, "commit_ts"), commitTs -> Commit.builder());
                if (Trees.isTrue(value, "exists")) {
                    commit.put(key, Trees.json(value.get("value")));
                } else {
                    commit.delete(key);
                }
            }
        }
        commits.values().forEach(commit -> fork.commit(commit.build()));
    }
}
