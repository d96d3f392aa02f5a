package io.statehouse.node.timeline;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.LeaseKeys;
import io.statehouse.node.reserved.SessionIndexKeys;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the operations and conditions that apply a timeline's changes to its parent. */
final class MergeOperations {
    private static final JsonBytes NOTHING = JsonBytes.ofTrusted("null".getBytes(StandardCharsets.US_ASCII));

    /** Size limit of the label that lists a merge's source transactions, newest first. */
    private static final int SOURCES_BYTES_MAX = 1 << 10;

    /** A lifetime in the past, for an item that is already expired when it is appended. */
    private static final Lifetime OVER = new Lifetime.Until(1);

    private final TimelineComparison.Sides sides;
    private final StateView base;
    private final StateView then;
    private final long bytesMax;
    private final List<KeyOperation> operations = new ArrayList<>();
    private final List<CommitCondition> conditions = new ArrayList<>();
    private final List<RecordedRead> reads = new ArrayList<>();
    private final SortedMap<CommitTs, TxnId> sources = new TreeMap<>(Comparator.reverseOrder());
    private final Set<Key> takenKeys = new HashSet<>();
    private long bytes;

    private MergeOperations(TimelineComparison.Sides sides, PastViews past, Limits limits) {
        this.sides = sides;
        this.base = past.at(sides.base());
        this.then = past.at(sides.at());
        this.bytesMax = limits.transactionBytesMax();
    }

    /** Builds the merge transaction, or throws if a conflict is unresolved. */
    static CommitTransaction transaction(
            PastViews past, MergeService.Request request, MergeService.Compared found, Limits limits) {
        request.choices().requireKnown(found.changes());
        Map<MergeService.Difference, MergeChoices.Decision> taken = new LinkedHashMap<>();
        Set<Agent> sessions = new LinkedHashSet<>();
        long count = 0;
        Map<String, MergeChoices.Decision> ofIndexes = indexDecisions(request.choices(), found.changes());
        for (MergeService.Difference change : found.changes()) {
            MergeChoices.Decision ofSession =
                    LayerKeys.SESSION_INDEXES.contains(change.key().agent().id())
                            ? ofIndexes.get(change.key().name().split("/", 2)[0])
                            : null;
            MergeChoices.Decision decision =
                    ofSession == null ? request.choices().of(change) : ofSession;
            if (!(decision instanceof MergeChoices.Decision.Ours)) {
                change.requireFit(decision);
                taken.put(change, decision);
                Agent parents = found.sides().parentOf(change.key()).agent();
                if (LayerKeys.isOfSession(parents)) {
                    sessions.add(parents);
                }
                count += Math.max(1, change.appended().size())
                        + change.target().staleItems().size();
            }
        }
        // The limit also applies to conditions: one per key and one per session.
        count += sessions.size();
        if (count > limits.mergeOperationsMax()) {
            throw Refusals.mergeTooLarge("mergeOperationsMax", limits.mergeOperationsMax(), count);
        }
        var operations = new MergeOperations(found.sides(), past, limits);
        sessions.forEach(operations::requireNoWriter);
        taken.keySet()
                .forEach(change -> operations.takenKeys.add(change.target().key()));
        taken.forEach(operations::take);
        operations.mark(
                MergeService.markOf(found.sides().timeline(), found.sides().agent()), found.mark());
        CommitOrigin given = request.origin();
        List<CommitOrigin.Label> labels = new ArrayList<>(given.labels());
        labels.addAll(request.labels());
        labels.add(new CommitOrigin.Label(MergeService.LABEL + ".transactions", operations.sources()));
        return new CommitTransaction(
                request.txnId(),
                operations.operations,
                operations.conditions,
                operations.reads,
                new CommitOrigin(given.actor(), given.traceId(), labels),
                true);
    }

    /**
     * Returns the decisions for the index entries of pauses and runs, by the hash of their session's id. They follow the
     * session's own keys, or the side that wins could lose the entries of its open pauses and unfinished runs.
     */
    private static Map<String, MergeChoices.Decision> indexDecisions(
            MergeChoices choices, List<MergeService.Difference> changes) {
        Map<String, MergeChoices.Decision> decisions = new HashMap<>();
        for (MergeService.Difference change : changes) {
            if (LayerKeys.followsEvents(change.key())) {
                String id = change.key().agent().id().substring(LayerKeys.SESSION.length());
                decisions.computeIfAbsent(
                        SessionIndexKeys.hash(new JsonString(id)),
                        hash -> choices.of(change) instanceof MergeChoices.Decision.Ours ours
                                ? ours
                                : new MergeChoices.Decision.Theirs());
            }
        }
        return decisions;
    }

    /** Returns the ids of the transactions that wrote the merged values, as provenance that outlives the timeline. */
    private String sources() {
        StringBuilder ids = new StringBuilder();
        for (TxnId id : sources.values()) {
            if (ids.length() + id.value().length() > SOURCES_BYTES_MAX) {
                break;
            }
            ids.append(ids.isEmpty() ? "" : " ").append(id.value());
        }
        return ids.toString();
    }

    /** Requires that the parent's session has no writer, since other events must not interleave with a writer's. */
    private void requireNoWriter(Agent session) {
        Key held = LeaseKeys.heldByWriterOf(session);
        JsonBytes lease = valueOf(then.find(held));
        if (lease != null) {
            throw new ServiceException(
                    ErrorKind.RULE_BROKEN,
                    "event session " + session.id().substring(LayerKeys.SESSION.length())
                            + " has a writer on the parent: " + LayerValues.holder(lease)
                            + "; merge after its lease is released, or resolve the session as ours; nothing was applied",
                    Map.of("resource", LeaseKeys.resourceOf(held)));
        }
        conditions.add(new CommitCondition.Absent(held));
    }

    private void take(MergeService.Difference change, MergeChoices.Decision decision) {
        Key key = change.key();
        Key parents = require(change);
        StoredEntry own = then.find(key);
        JsonBytes value = valueOf(own);
        if (own != null) {
            sources.put(own.commitTs(), own.txnId());
        }
        if (decision instanceof MergeChoices.Decision.Other other) {
            add(new KeyOperation.Put(parents, other.value()));
        } else if (!change.appended().isEmpty()) {
            change.appended().forEach(number -> append(parents, then.find(KeyOperation.Append.item(key, number))));
        } else if (own == null || value == null) {
            add(new KeyOperation.Delete(parents));
        } else {
            add(put(key, parents, own, value));
        }
        change.target().staleItems().forEach(item -> add(new KeyOperation.Delete(item)));
    }

    /** Adds the condition that the parent's key is unchanged since the comparison, and returns that key. */
    private Key require(MergeService.Difference change) {
        Key parents = change.target().key();
        conditions.add(new CommitCondition.VersionEquals(parents, change.parentVersion()));
        reads.add(new RecordedRead(change.key(), change.version()));
        return parents;
    }

    private KeyOperation put(Key key, Key parents, StoredEntry own, JsonBytes value) {
        JsonBytes added = LayerKeys.isSum(key) ? LayerValues.added(valueOf(base.find(key)), value) : null;
        if (added != null) {
            return new KeyOperation.Edit(parents, KeyOperation.Change.ADD, added);
        }
        JsonBytes put = LayerKeys.isDocument(key) ? LayerValues.counted(value, valueOf(then.find(parents))) : value;
        return new KeyOperation.Put(parents, put, PastViews.lifetime(own));
    }

    /** Appends an item again instead of putting it, because an item's number is a version of its list. */
    private void append(Key parents, @Nullable StoredEntry item) {
        JsonBytes value = valueOf(item);
        String session = value == null ? null : listedSession(parents, value);
        boolean isRelisted = session != null && unlistIfReplaced(parents.agent(), session);
        boolean isListed =
                session != null && !isRelisted && valueOf(then.find(documentOf(parents.agent(), session))) != null;
        if (item == null || value == null || isListed) {
            add(new KeyOperation.Append(parents, NOTHING, OVER));
            return;
        }
        boolean isEvent = LayerKeys.isOfSession(parents.agent()) && !value.isInParts();
        add(new KeyOperation.Append(
                parents, isEvent ? LayerValues.timed(item, value) : value, PastViews.lifetime(item)));
    }

    /** Returns the id that an item of the list of event sessions holds; null for an item of another list. */
    private static @Nullable String listedSession(Key list, JsonBytes item) {
        return list.agent().id().equals(LayerKeys.SESSION_CATALOGUE)
                        && !item.isInParts()
                        && JsonGuard.stored(item) instanceof JsonString id
                ? id.value()
                : null;
    }

    /**
     * Removes the parent's session from the index if the timeline's session of that id replaces it, because the index has the old
     * labels and creation time. Returns whether the session must be listed again.
     */
    private boolean unlistIfReplaced(Agent catalogue, String id) {
        Key document = documentOf(catalogue, id);
        if (!takenKeys.contains(document) || then.find(document) == null) {
            return false;
        }
        Key backReference = SessionIndexKeys.backReference(catalogue, id);
        StoredEntry indexed = then.find(backReference);
        conditions.add(new CommitCondition.VersionEquals(backReference, indexed == null ? 0 : indexed.version()));
        List<KeyOperation> deletes = SessionIndexKeys.remove(then, catalogue, id);
        deletes.forEach(this::add);
        return !deletes.isEmpty();
    }

    private static Key documentOf(Agent catalogue, String id) {
        return new Agent(catalogue.timeline(), catalogue.namespace(), LayerKeys.SESSION + id)
                .key(LayerKeys.SESSION_DOCUMENT);
    }

    private static @Nullable JsonBytes valueOf(@Nullable StoredEntry entry) {
        return entry == null ? null : entry.value();
    }

    /** Records on the timeline the commit up to which it is merged, on the condition that no other merge intervened. */
    private void mark(Key mark, @Nullable StoredEntry before) {
        conditions.add(new CommitCondition.VersionEquals(mark, before == null ? 0 : before.version()));
        byte[] at = sides.at().toString().getBytes(StandardCharsets.US_ASCII);
        add(new KeyOperation.Put(mark, JsonBytes.ofTrusted(at)));
    }

    /** Adds an operation, and fails as soon as the total exceeds what can be committed, which bounds memory. */
    private void add(KeyOperation operation) {
        operations.add(operation);
        bytes += LimitGuard.sizeOf(operation);
        if (bytes > bytesMax) {
            throw Refusals.mergeTooLarge("transactionBytesMax", bytesMax, bytes);
        }
    }
}
