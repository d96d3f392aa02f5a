package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state from which one step of a sweep is planned. Its reads accept any value, because most keys are not the node's own.
 *
 * @param cutoff the last commit that is older than the idle time
 * @param recording the namespaces that have sessions
 * @param unsettled shared by all steps of a pass
 */
record IdleState(
        StateMachine machine,
        StateView view,
        String namespace,
        CommitTs cutoff,
        List<String> recording,
        Supplier<TxnId> ids,
        UnsettledCalls unsettled)
        implements Keyspace {
    private static final int PAGE_NAMES = 1_000;

    /** The most names that one listing reads. */
    private static final int NAMES_MAX = 100_000;

    /** Enough for the name of an object's first member. */
    private static final int OPENING_BYTES = 64;

    @Override
    public TimelineId timeline() {
        return TimelineId.MAIN;
    }

    @Override
    public long clockMillis() {
        return view.wallMillis();
    }

    IdleState in(String other) {
        return new IdleState(machine, view, other, cutoff, recording, ids, unsettled);
    }

    boolean isIdle(Agent agent) {
        return !isWrittenAfter(agent, cutoff);
    }

    boolean isIdle(Key key) {
        StoredEntry entry = view.find(key);
        return entry == null || !entry.commitTs().isAfter(cutoff);
    }

    boolean isWrittenAfter(Agent agent, CommitTs commit) {
        var later = new JournalQuery(new JournalQuery.Scope.OfAgent(agent), commit.next(), view.at(), false);
        return machine.journal().count(later, 1).commits() > 0;
    }

    boolean has(Key key) {
        return Keys.hasValue(view, key);
    }

    boolean wasDeleted(Key key) {
        StoredEntry entry = view.find(key);
        return entry != null && entry.isTombstone();
    }

    /** Returns the commit that last wrote a key, which must exist. */
    CommitTs writtenAt(Key key) {
        return Objects.requireNonNull(view.find(key)).commitTs();
    }

    boolean hasKeys(Agent agent, String prefix) {
        return first(agent, prefix, 1).findAny().isPresent();
    }

    /** Returns the keys with a prefix that have a value, reading a page only when the stream reaches it. */
    Stream<Key> keys(Agent agent, String prefix) {
        return first(agent, prefix, NAMES_MAX);
    }

    Stream<Key> first(Agent agent, String prefix, int count) {
        int size = Math.min(count, PAGE_NAMES);
        return Stream.iterate(
                        Optional.of(page(agent, prefix, null, size)),
                        Optional::isPresent,
                        last -> last.map(ListPage::next).map(next -> page(agent, prefix, next, size)))
                .flatMap(page -> page.orElseThrow().items().stream())
                .limit(count)
                .map(agent::key);
    }

    /** Returns up to {@code count} of the last keys with a prefix, in descending order. */
    Stream<Key> last(Agent agent, String prefix, int count) {
        var request = new PageRequest(prefix, null, count, Long.MAX_VALUE, PageRequest.Order.LAST_NAME);
        return view.keys(agent, request).items().stream().map(agent::key);
    }

    private ListPage<String> page(Agent agent, String prefix, @Nullable String after, int size) {
        return view.keys(agent, new PageRequest(prefix, after, size, Long.MAX_VALUE));
    }

    /** Returns a key's value, or JSON null if it has none or is stored in parts. */
    JsonNode value(Key key) {
        StoredEntry entry = view.find(key);
        JsonBytes value = entry == null ? null : entry.value();
        return value == null || value.isInParts() ? DocumentBuilder.NULL : DocumentBuilder.node(value);
    }

    boolean isInParts(Key key) {
        StoredEntry entry = view.find(key);
        return entry != null && entry.value() != null && entry.value().isInParts();
    }

    /** Returns the beginning of a key's JSON text without whitespace, even if it is stored in parts; empty if it has no value. */
    String opening(Key key) {
        StoredEntry entry = view.find(key);
        JsonBytes value = entry == null ? null : entry.value();
        if (value == null) {
            return "";
        }
        byte[] text = value.isInParts()
                ? machine.part(key.agent().namespace(), value.parts().parts().getFirst())
                : value.utf8();
        return text == null
                ? ""
                : new String(text, 0, Math.min(text.length, OPENING_BYTES), StandardCharsets.UTF_8)
                        .replaceAll("\\s", "");
    }

    /** Returns a key's value if it is an object, or else an empty one. */
    DocumentBuilder object(Key key) {
        return value(key) instanceof JsonObject object ? DocumentBuilder.of(object) : DocumentBuilder.empty();
    }

    /** Returns whether a key holds an object with exactly these members. */
    boolean hasShape(Key key, String... members) {
        return object(key).toNode().members().keySet().equals(Set.of(members));
    }
}
