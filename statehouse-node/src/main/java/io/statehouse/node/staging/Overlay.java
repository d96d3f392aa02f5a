package io.statehouse.node.staging;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.service.EntryPairs;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A view of the state with the uncommitted operations of a staged transaction on top, for reads within it.
 *
 * <p>A staged value shows the version it would get now, and commit_ts 0.
 */
public final class Overlay {
    public static final Overlay NONE = new Overlay(new TxnId(""), List.of());

    private final TxnId txnId;
    private final List<KeyOperation> operations;

    public Overlay(TxnId txnId, List<KeyOperation> operations) {
        this.txnId = txnId;
        this.operations = List.copyOf(operations);
    }

    /** Returns the key's entry with the staged operations applied. */
    public @Nullable StoredEntry find(StateView view, Key key) {
        StoredEntry entry = view.find(key);
        for (KeyOperation operation : operations) {
            if (operation.key().equals(key)) {
                entry = after(entry, operation);
            }
        }
        return entry;
    }

    private StoredEntry after(@Nullable StoredEntry before, KeyOperation operation) {
        long version = before == null ? 1 : before.version() + 1;
        return switch (operation) {
            case KeyOperation.Put put -> new StoredEntry(put.value(), version, CommitTs.ZERO, 0, txnId);
            case KeyOperation.Computed computed ->
                throw new IllegalArgumentException("this operation cannot be staged: " + computed);
            case KeyOperation.Delete delete -> new StoredEntry(null, version, CommitTs.ZERO, 0, txnId);
        };
    }

    /** Returns a page of entries. Staged keys can make it longer than requested. */
    public ListPage<NamedEntry> scan(StateView view, Agent agent, PageRequest request) {
        if (!operations.isEmpty() && request.order() != PageRequest.Order.FIRST_NAME) {
            throw Refusals.invalid("list.order", "a listing in a staged transaction supports only ascending key order");
        }
        ListPage<NamedEntry> page = view.scan(agent, request);
        List<Key> staged = stagedKeys(agent, request, page.next());
        if (staged.isEmpty()) {
            return page;
        }
        TreeMap<String, NamedEntry> merged = new TreeMap<>(EntryPairs.BYTE_ORDER);
        page.items().forEach(item -> merged.put(item.name(), item));
        for (Key key : staged) {
            StoredEntry entry = find(view, key);
            if (entry == null || entry.isTombstone()) {
                merged.remove(key.name());
            } else {
                merged.put(key.name(), new NamedEntry(key.name(), entry));
            }
        }
        return new ListPage<>(new ArrayList<>(merged.values()), page.next());
    }

    /** Returns the names of the keys that have a value with the staged operations applied. */
    public ListPage<String> keys(StateView view, Agent agent, PageRequest request) {
        if (operations.isEmpty()) {
            return view.keys(agent, request);
        }
        ListPage<NamedEntry> page = scan(view, agent, request);
        return new ListPage<>(page.items().stream().map(NamedEntry::name).toList(), page.next());
    }

    private List<Key> stagedKeys(Agent agent, PageRequest request, @Nullable String last) {
        return operations.stream()
                .map(KeyOperation::key)
                .filter(key -> key.agent().equals(agent))
                .filter(key -> key.name().startsWith(request.prefix()))
                .filter(key ->
                        request.after() == null || EntryPairs.BYTE_ORDER.compare(key.name(), request.after()) > 0)
                .filter(key -> last == null || EntryPairs.BYTE_ORDER.compare(key.name(), last) <= 0)
                .distinct()
                .toList();
    }
}
