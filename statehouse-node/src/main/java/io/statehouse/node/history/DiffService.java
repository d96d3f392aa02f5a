package io.statehouse.node.history;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.EntryPairs;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.json.JsonDiff;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonPatch;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Computes the difference between two versions of a key, one agent at two points in time, or two agents. */
public final class DiffService {
    /** Response overhead per key, in addition to its name and patch. */
    private static final int ITEM_BYTES = 48;

    private final StateService state;
    private final AccessPolicy policy;
    private final LimitGuard guard;
    private final long pageBytesMax;

    /**
     * Creates the service.
     *
     * @param pageBytesMax the maximum total size of the names and patches in one response
     */
    public DiffService(StateService state, StateService.Node node, long pageBytesMax) {
        this.state = state;
        this.policy = node.policy();
        this.guard = node.guard();
        this.pageBytesMax = pageBytesMax;
    }

    /**
     * One side of a diff.
     *
     * @param key null for the whole agent
     * @param version a version of the key, which overrides the moment; 0 if unset
     */
    public record Side(Agent agent, @Nullable String key, long version, ReadPoint.Moment moment) {}

    /**
     * A diff request.
     *
     * @param freshness how up to date this node must be
     * @param from the key after which to start, or null to start at the first
     * @param keysMax the page size in differing keys; 0 returns all, or fails if they exceed one response
     * @param hasPatches false to report only which keys differ
     */
    public record Query(
            Side before,
            Side after,
            ReadPoint.Freshness freshness,
            @Nullable String from,
            int keysMax,
            boolean hasPatches) {}

    /**
     * One key that differs.
     *
     * @param versionBefore 0 if the key had no value
     * @param versionAfter 0 if the key has no value
     * @param patch turns the old value (JSON null if there was none) into the new one; null if the key was deleted,
     *     patches were not requested, or {@code large} is set
     * @param large the new value if it is stored in parts, which are not compared; otherwise null
     */
    public record Difference(
            String key,
            long versionBefore,
            long versionAfter,
            @Nullable JsonBytes patch,
            @Nullable JsonBytes large) {
        private Difference(String key, long versionBefore, long versionAfter, @Nullable JsonBytes patch) {
            this(key, versionBefore, versionAfter, patch, null);
        }

        private long bytes() {
            // The wire format adds a few bytes per part.
            return ITEM_BYTES
                    + key.getBytes(StandardCharsets.UTF_8).length
                    + (patch == null ? 0L : patch.length())
                    + (large == null ? 0L : 2L * large.length());
        }
    }

    /**
     * A page of differing keys in byte order.
     *
     * @param next the key after which the next page starts, or null on the last page
     */
    public record Differences(
            List<Difference> keys,
            CommitTs before,
            CommitTs after,
            @Nullable String next) {
        public Differences {
            keys = List.copyOf(keys);
        }
    }

    public CompletableFuture<Differences> diff(CallContext caller, Query query) {
        check(query.before());
        check(query.after());
        if ((query.before().key() == null) != (query.after().key() == null)) {
            throw Refusals.invalid("key", "must be set on both sides or neither");
        }
        policy.require(caller, Role.READER, query.before().agent().namespace());
        String namespace = query.after().agent().namespace();
        ReadPoint point = ReadPoint.present(query.freshness());
        return query.after().key() != null
                ? state.queryHistory(caller, namespace, point, past -> differenceOfKey(past, query))
                : state.queryHistory(caller, namespace, point, past -> new Walk(past, query))
                        .thenCompose(walk -> state.pollUntilFound(caller, namespace, point, walk::step));
    }

    private void check(Side side) {
        guard.check(side.agent());
        String key = side.key();
        if (key != null) {
            guard.check(side.agent().key(key));
        } else if (side.version() != 0) {
            throw Refusals.invalid("version", "requires a key");
        }
    }

    private static Differences differenceOfKey(PastViews past, Query query) {
        Found before = find(past, query.before());
        Found after = find(past, query.after());
        Difference difference = difference(
                query, new EntryPairs.Pair(String.valueOf(query.after().key()), before.entry, after.entry));
        return new Differences(difference == null ? List.of() : List.of(difference), before.at, after.at, null);
    }

    private record Found(@Nullable StoredEntry entry, CommitTs at) {}

    private static Found find(PastViews past, Side side) {
        Key key = side.agent().key(String.valueOf(side.key()));
        if (side.version() == 0) {
            StateView view = past.at(side.moment());
            return new Found(new EntryPairs.Side(view, side.agent()).find(key.name()), view.at());
        }
        StoredEntry entry = past.present().findVersion(key, side.version());
        if (entry == null) {
            throw Refusals.noVersion(key, side.version(), past.present().at());
        }
        return new Found(entry.isTombstone() ? null : entry, entry.commitTs());
    }

    /** A diff of two agents in progress. It compares a few keys per step to keep each query short. */
    private final class Walk {
        private final Query query;
        private final CommitTs before;
        private final CommitTs after;
        private final List<Difference> keys = new ArrayList<>();
        private long bytes;
        private @Nullable String from;

        private Walk(PastViews past, Query query) {
            this.query = query;
            this.before = past.at(query.before().moment()).at();
            this.after = past.at(query.after().moment()).at();
            this.from = query.from();
        }

        /** Compares the next keys; returns empty if more remain. */
        private Optional<Differences> step(PastViews past) {
            var was = new EntryPairs.Side(past.at(before), query.before().agent());
            var is = new EntryPairs.Side(past.at(after), query.after().agent());
            ListPage<EntryPairs.Pair> pairs = EntryPairs.step(was, is, from, pair -> !pair.isSame());
            for (EntryPairs.Pair pair : pairs.items()) {
                Difference difference = difference(query, pair);
                if (difference == null) {
                    continue;
                }
                bytes += difference.bytes();
                if (bytes > pageBytesMax || (query.keysMax() > 0 && keys.size() >= query.keysMax())) {
                    return Optional.of(fullPage());
                }
                keys.add(difference);
            }
            from = pairs.next();
            return from == null ? Optional.of(new Differences(keys, before, after, null)) : Optional.empty();
        }

        /** Ends the page; the next one starts after its last key. */
        private Differences fullPage() {
            if (query.keysMax() == 0 || keys.isEmpty()) {
                throw Refusals.limitExceeded("responseBytesMax (set page_size to read more)", pageBytesMax, bytes);
            }
            return new Differences(keys, before, after, keys.getLast().key());
        }
    }

    private static @Nullable Difference difference(Query query, EntryPairs.Pair pair) {
        StoredEntry before = pair.before();
        StoredEntry after = pair.after();
        if (pair.isSame()) {
            return null;
        }
        long versionBefore = before == null ? 0 : before.version();
        if (after == null || !query.hasPatches()) {
            return new Difference(pair.name(), versionBefore, after == null ? 0 : after.version(), null);
        }
        if (isInParts(after)) {
            return new Difference(pair.name(), versionBefore, after.version(), null, after.value());
        }
        JsonNode is = node(after);
        JsonPatch patch = JsonDiff.between(isInParts(before) ? differentFrom(is) : node(before), is);
        return before != null && patch.steps().isEmpty()
                ? null
                : new Difference(pair.name(), versionBefore, after.version(), JsonWriter.write(patch.toJson()));
    }

    private static boolean isInParts(@Nullable StoredEntry entry) {
        return entry != null && entry.value() != null && entry.value().isInParts();
    }

    /** Returns a placeholder that differs from the node, so that the patch replaces an old large value entirely. */
    private static JsonNode differentFrom(JsonNode node) {
        return node instanceof JsonNode.JsonNull ? new JsonNode.JsonBoolean(true) : new JsonNode.JsonNull();
    }

    private static JsonNode node(@Nullable StoredEntry entry) {
        JsonBytes value = entry == null ? null : entry.value();
        return value == null ? new JsonNode.JsonNull() : JsonGuard.stored(value);
    }
}
