package io.statehouse.memory;

import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Condition;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes to an agent on the condition that a guard key has not changed since it was read.
 *
 * @param client a client in the agent's namespace
 * @param guard the key that every commit checks and updates
 */
public record GuardedCommits(StatehouseClient client, StateKey guard) {
    static final int OPERATIONS_MAX = 900;

    /** Limits the value characters per commit. In UTF-8 they take at most four bytes each, which a node accepts. */
    private static final int CHARACTERS_MAX = 1_000_000;

    /**
     * Writes values, then publishes them in a final commit. Values that do not fit in the final commit are written in
     * earlier ones, where nothing references them yet.
     *
     * @param values the values to write; those written in earlier commits are removed from this map
     * @param reserved the guard's value during the earlier commits, which must keep its existing references and reserve
     *     the new item numbers
     * @param moment the commit after which the guard must not have changed
     * @param naming adds the guard's update and any related changes to the final commit
     * @return the {@code commit_ts} of the final commit
     * @throws StatehouseException.Refused with {@code CONFLICT} if the guard has changed
     */
    public long put(Map<StateKey, Json> values, Json reserved, long moment, Consumer<Commit.Builder> naming) {
        long since = moment;
        for (Map<StateKey, Json> piece = piece(values); piece.size() < values.size(); piece = piece(values)) {
            Commit.Builder ahead = Commit.builder().put(guard, reserved);
            piece.forEach(ahead::put);
            since = commit(ahead, since);
            values.keySet().removeAll(piece.keySet());
        }
        Commit.Builder last = Commit.builder();
        values.forEach(last::put);
        naming.accept(last);
        return commit(last, since);
    }

    private long commit(Commit.Builder changes, long moment) {
        return once(client, changes.require(Condition.unchangedSince(guard, moment)))
                .commitTs();
    }

    private static Map<StateKey, Json> piece(Map<StateKey, Json> values) {
        Map<StateKey, Json> piece = new LinkedHashMap<>();
        long characters = 0;
        for (Iterator<Map.Entry<StateKey, Json>> all = values.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<StateKey, Json> next = all.next();
            characters += next.getValue().text().length();
            if (!piece.isEmpty() && (characters > CHARACTERS_MAX || piece.size() == OPERATIONS_MAX)) {
                break;
            }
            piece.put(next.getKey(), next.getValue());
        }
        return piece;
    }

    /** Commits the changes. If the outcome is unknown, retries once with the same transaction ID to learn it. */
    static CommitResult once(StatehouseClient client, Commit.Builder changes) {
        Commit commit = changes.id(client.newTransactionId()).build();
        try {
            return client.commit(commit);
        } catch (StatehouseException.OutcomeUnknown e) {
            return again(client, commit, e);
        }
    }

    private static CommitResult again(
            StatehouseClient client, Commit commit, StatehouseException.OutcomeUnknown unknown) {
        try {
            return client.commit(commit);
        } catch (StatehouseException e) {
            if (e instanceof StatehouseException.Refused refusal && refusal.code() == RefusalCode.CONFLICT) {
                // The cluster decides once per ID, so the conflict applies to the first attempt too.
                throw refusal;
            }
            // A failed retry says nothing about the outcome of the first attempt.
            unknown.addSuppressed(e);
            throw unknown;
        }
    }

    /**
     * Deletes all of an agent's keys that start with a prefix. This is atomic if they fit in one commit. Otherwise they
     * are deleted in key order over several commits, and repeating an interrupted call deletes the rest.
     *
     * @param client a client in the agent's namespace
     * @param agent the agent ID
     * @param prefix the key prefix
     */
    public static void delete(StatehouseClient client, String agent, String prefix) {
        delete(client, agent, prefix, List.of(prefix));
    }

    /**
     * Deletes a thread as {@link #delete(StatehouseClient, String, String)} does, and its marker in the last commit.
     *
     * @param client a client in the agent's namespace
     * @param agent the agent ID
     * @param prefix the prefix of the thread's keys
     * @param marker the adapter's marker
     */
    public static void delete(StatehouseClient client, String agent, String prefix, ThreadMarker marker) {
        delete(client, agent, prefix, List.of(prefix, marker.key(agent).key()));
    }

    private static void delete(StatehouseClient client, String agent, String prefix, List<String> lastPrefixes) {
        while (!isDeletedAtOnce(client, agent, lastPrefixes)) {
            Commit.Builder first = Commit.builder();
            client.keys(Range.of(agent).prefix(prefix).limit(OPERATIONS_MAX)).forEach(key -> first.delete(agent, key));
            once(client, first);
        }
    }

    private static boolean isDeletedAtOnce(StatehouseClient client, String agent, List<String> prefixes) {
        Commit.Builder all = Commit.builder();
        prefixes.forEach(prefix -> all.deletePrefix(agent, prefix));
        try {
            once(client, all);
            return true;
        } catch (StatehouseException.Refused e) {
            if (e.code() == RefusalCode.LIMIT_EXCEEDED) {
                return false;
            }
            throw e;
        }
    }
}
