package io.statehouse.statemachine.view;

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
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.decide.Decider;
import io.statehouse.statemachine.decide.Decision;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.StoredEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state as it would be if operations were the next commit, so that a later decision can join that commit.
 *
 * <p>The drafted versions have the commit number after {@link #at}, which another commit may take. They are computed by
 * the decider, and only for the keys that are read. The base may be another draft. Reads of keys throw a {@link
 * DraftException} if the operations cannot be applied; the listings of agents and namespaces ignore the draft.
 * Unlike a stored view, a draft is not thread-safe.
 */
public final class DraftView extends StateView {
    private static final TxnId ID = new TxnId("draft");
    private static final Comparator<String> BYTE_ORDER =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final StateView base;

    /** The operations on each key, with every append replaced by its two puts. */
    private final Map<Key, List<KeyOperation>> operations = new HashMap<>();

    private final Set<Key> lists = new HashSet<>();

    /** The drafted versions of the keys that were read, newest first. */
    private final Map<Key, List<StoredEntry>> drafted = new HashMap<>();

    public DraftView(StateView base, List<KeyOperation> operations) {
        super(base);
        this.base = base;
        for (KeyOperation operation : operations) {
            switch (operation) {
                case KeyOperation.Append append -> addAppend(append);
                case KeyOperation.DeletePrefix all -> throw new DraftException("a delete by prefix cannot be drafted");
                default -> add(operation);
            }
        }
    }

    private void addAppend(KeyOperation.Append append) {
        StoredEntry list = find(append.key());
        long number = (list == null ? 0 : list.version()) + 1;
        byte[] digits = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
        add(new KeyOperation.Put(append.key(), JsonBytes.ofTrusted(digits)));
        add(new KeyOperation.Put(KeyOperation.Append.item(append.key(), number), append.value(), append.lifetime()));
        lists.add(append.key());
    }

    private void add(KeyOperation operation) {
        operations.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
        drafted.remove(operation.key());
    }

    /** Returns whether conditions hold in a view, which need not be a draft. */
    public static boolean holds(StateView view, List<CommitCondition> conditions) {
        return conditions.isEmpty() || decide(view, List.of(), conditions).reply() instanceof Reply.Committed;
    }

    /** Returns whether this draft or one beneath it has an operation on the key. */
    public boolean writes(Key key) {
        return operations.containsKey(key) || (base instanceof DraftView beneath && beneath.writes(key));
    }

    /**
     * Translates a condition that holds in this view into conditions on the committed state. If those hold before the
     * commit, it holds after the drafted operations.
     */
    public List<CommitCondition> rebase(CommitCondition condition) {
        List<CommitCondition> conditions = List.of(condition);
        StateView view = this;
        while (view instanceof DraftView draft) {
            // A layer may turn each condition into two, so duplicates would double with every layer.
            conditions = conditions.stream()
                    .flatMap(one -> DraftConditions.before(one, draft).stream())
                    .distinct()
                    .toList();
            view = draft.base;
        }
        return conditions;
    }

    StateView base() {
        return base;
    }

    List<KeyOperation> operationsOn(Key key) {
        return operations.getOrDefault(key, List.of());
    }

    /** Returns the list that has given the key its number or its value in this layer, or null. */
    @Nullable
    Key appendedList(Key key) {
        String name = KeyOperation.Append.listOf(key.name());
        Key list = name == null || lists.contains(key) ? key : key.agent().key(name);
        return lists.contains(list) ? list : null;
    }

    @Override
    public @Nullable StoredEntry find(Key key) {
        List<StoredEntry> own = drafted(key);
        return own.isEmpty() ? base.find(key) : own.getFirst();
    }

    @Override
    public CommitTs createdAt(Key key) {
        CommitTs stored = base.createdAt(key);
        return stored.equals(CommitTs.ZERO) && !drafted(key).isEmpty() ? at().next() : stored;
    }

    @Override
    public @Nullable StoredEntry findVersion(Key key, long version) {
        for (StoredEntry entry : drafted(key)) {
            if (entry.version() == version) {
                return entry;
            }
        }
        return base.findVersion(key, version);
    }

    @Override
    public List<StoredEntry> versions(Key key, long newest, int itemsMax, long bytesMax) {
        List<StoredEntry> found = new ArrayList<>(drafted(key).stream()
                .filter(entry -> entry.version() <= newest)
                .limit(itemsMax)
                .toList());
        found.addAll(base.versions(key, newest, itemsMax - found.size(), bytesMax));
        return found;
    }

    /** The drafted entries do not count toward the limit on bytes. */
    @Override
    public ListPage<NamedEntry> scan(Agent agent, PageRequest request) {
        List<Key> own = operations.keySet().stream()
                .filter(key -> key.agent().equals(agent) && key.name().startsWith(request.prefix()))
                .toList();
        if (own.isEmpty()) {
            return base.scan(agent, request);
        }
        Comparator<String> order = switch (request.order()) {
            case FIRST_NAME -> BYTE_ORDER;
            case LAST_NAME -> BYTE_ORDER.reversed();
            case NEWEST -> throw new DraftException("a draft cannot be listed by time");
        };
        // The draft may delete some of the stored keys, and must still fill the page.
        int itemsMax = (int) Math.min(PageRequest.ALL, (long) request.itemsMax() + own.size());
        ListPage<NamedEntry> stored = base.scan(
                agent,
                new PageRequest(request.prefix(), request.after(), itemsMax, request.bytesMax(), request.order()));
        TreeMap<String, NamedEntry> merged = new TreeMap<>(order);
        stored.items().forEach(item -> merged.put(item.name(), item));
        for (Key key : own) {
            boolean isInPage = (request.after() == null || order.compare(key.name(), request.after()) > 0)
                    && (stored.next() == null || order.compare(key.name(), stored.next()) <= 0);
            StoredEntry entry = isInPage ? find(key) : null;
            if (entry == null || entry.isTombstone()) {
                merged.remove(key.name());
            } else {
                merged.put(key.name(), new NamedEntry(key.name(), entry));
            }
        }
        List<NamedEntry> items =
                merged.values().stream().limit(request.itemsMax()).toList();
        return new ListPage<>(
                items, items.size() < merged.size() ? items.getLast().name() : stored.next());
    }

    @Override
    public ListPage<String> keys(Agent agent, PageRequest request) {
        ListPage<NamedEntry> page = scan(agent, request);
        return new ListPage<>(page.items().stream().map(NamedEntry::name).toList(), page.next());
    }

    private List<StoredEntry> drafted(Key key) {
        return operations.containsKey(key) ? drafted.computeIfAbsent(key, this::draft) : List.of();
    }

    private List<StoredEntry> draft(Key key) {
        Decision decision = decide(base, operationsOn(key), List.of());
        if (!(decision.reply() instanceof Reply.Committed committed)) {
            throw new DraftException("an operation would be refused");
        }
        return decision.events().reversed().stream()
                .map(event -> event instanceof KeyEvent.EntryPut put
                        ? new StoredEntry(
                                put.value(), put.version(), committed.commitTs(), wallMillis(), ID, put.expiresMillis())
                        : new StoredEntry(null, event.version(), committed.commitTs(), wallMillis(), ID))
                .toList();
    }

    private static Decision decide(StateView view, List<KeyOperation> operations, List<CommitCondition> conditions) {
        return new Decider(Limits.DEFAULT)
                .decide(
                        new CommitTransaction(ID, operations, conditions, List.of(), CommitOrigin.NONE),
                        new CommitPoint(view.at().next(), view.wallMillis()),
                        new ViewHeads(view));
    }
}
