package io.statehouse.cli.erasure;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Writes a seeded history to a namespace, to one of its timelines and to a neighboring namespace, and remembers what it wrote. */
final class RandomHistory {
    static final String TIMELINE = "try";
    static final String LIST = "chat";
    static final List<String> AGENTS = List.of("ada", "bob");
    static final List<String> KEYS = List.of("note", "note2", "chat/0x", LIST);

    private static final int COMMITS = 24;

    final String namespace;
    final String neighbor;
    final List<Made> commits = new ArrayList<>();

    /**
     * One version.
     *
     * @param value a text that no other version has; null for a delete and for a list's counter
     */
    record Write(
            StateKey key,
            boolean isOnTimeline,
            long version,
            @Nullable String value) {}

    /** A commit, whose actor, trace id and label are its {@code tag}. */
    record Made(long commitTs, String tag, List<Write> writes) {}

    RandomHistory(StatehouseClient db, String namespace, long seed) {
        this.namespace = namespace;
        this.neighbor = namespace + "-neighbor";
        Random random = new Random(seed);
        StatehouseClient main = db.inNamespace(namespace);
        for (int number = 0; number < COMMITS; number++) {
            if (number == COMMITS / 3) {
                main.timelines().create(TIMELINE);
            }
            boolean isOnTimeline = number >= COMMITS / 3 && random.nextBoolean();
            commit(isOnTimeline ? main.onTimeline(TIMELINE) : main, isOnTimeline, random);
        }
    }

    List<Write> writes() {
        return commits.stream().flatMap(commit -> commit.writes().stream()).toList();
    }

    private void commit(StatehouseClient client, boolean isOnTimeline, Random random) {
        String tag = "<origin " + commits.size() + ">";
        Commit.Builder commit = Commit.builder().actor(tag).traceId(tag).label("about", tag);
        List<StateKey> keys = new ArrayList<>();
        for (String where : isOnTimeline ? List.of(namespace) : List.of(namespace, neighbor)) {
            AGENTS.forEach(agent -> KEYS.forEach(key -> keys.add(new StateKey(where, agent, key))));
        }
        Collections.shuffle(keys, random);
        commit.read(keys.get(keys.size() - 1), 0);
        List<StateKey> written = keys.subList(0, 1 + random.nextInt(3));
        List<@Nullable String> values = new ArrayList<>();
        for (StateKey key : written) {
            String value = "<value " + commits.size() + "." + values.size() + ">";
            boolean isDelete = !key.key().equals(LIST) && random.nextInt(6) == 0;
            values.add(isDelete ? null : value);
            if (isDelete) {
                commit.delete(key);
            } else if (key.key().equals(LIST)) {
                commit.append(key, Json.of(value));
            } else {
                commit.put(key, Json.of(value));
            }
        }
        var result = client.commit(commit.build());
        List<Write> writes = new ArrayList<>();
        for (int index = 0; index < written.size(); index++) {
            StateKey key = written.get(index);
            long version = result.versions().get(index);
            if (key.key().equals(LIST)) {
                writes.add(new Write(key, isOnTimeline, version, null));
                writes.add(new Write(key.item(version), isOnTimeline, 1, values.get(index)));
            } else {
                writes.add(new Write(key, isOnTimeline, version, values.get(index)));
            }
        }
        commits.add(new Made(result.commitTs(), tag, writes));
    }
}
