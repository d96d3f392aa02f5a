package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.view.PageRequest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the conversations of Pydantic AI: a record each, a log of messages in {@code log/ID/RANDOM}, and two indexes. */
final class PydanticKeys {
    static final String RECORDS = "conversations";
    static final String INDEX = "index";

    /** The key of a log that says whether a fork points into it, or whether it is being deleted. */
    static final String STATE = "state";

    static final JsonString RELEASED = new JsonString("released");

    /** The agent of a log: the groups are its name and the conversation's id. */
    static final Pattern LOG = Pattern.compile("log/((.*)/[^/]+)", Pattern.DOTALL);

    private static final String LARGE_RECORDS = "large-conversations";
    private static final String PLACES = "entries";
    private static final Pattern INDEXED = Pattern.compile("(all|\\p{XDigit}{32})/\\d{18}/\\p{XDigit}{32}");

    /** The most logs of one conversation that are searched for its marker. Each restart of a deleted conversation adds one. */
    private static final int LOGS_MAX = 100;

    private PydanticKeys() {}

    /** Deletes an idle key if it is the record of a conversation. */
    static void planRecord(IdleState state, Key key, Removal removal) {
        DocumentBuilder record = state.object(key);
        Key large = state.agent(LARGE_RECORDS).key(key.name());
        boolean isStub = state.hasShape(key, "scope", "large") && record.flag("large") && Shapes.isObject(state, large);
        boolean isRecord = record.has("revision")
                && record.text("conversation_id").equals(key.name())
                && record.text("log").startsWith(key.name() + "/");
        List<String> ids = List.of(key.name());
        List<Markers> markers = markers(state, key);
        if ((isRecord
                        || isStub
                        || markers.stream().anyMatch(some -> some.declare(state, key, ThreadLayout.PYDANTIC_LOG)))
                && markers.stream().noneMatch(Markers::isExempt)
                && pendingWork(state, key.name()).allMatch(work -> work.isGivenUp(state, ids))
                && IdleSessions.requireUnused(state, ids, removal)) {
            removal.deleteUnchanged(key);
            if (isStub) {
                removal.deleteUnchanged(large);
            }
            removal.countConversation();
        }
    }

    /** Returns the deferred tool calls for whose approval or result a conversation waits, according to its record or its marker. */
    static Stream<PendingWork> pendingWork(IdleState state, String id) {
        Key key = state.agent(RECORDS).key(id);
        Key whole = state.object(key).flag("large") ? state.agent(LARGE_RECORDS).key(id) : key;
        DocumentBuilder requests = state.object(whole).object("deferred_tool_requests");
        return requests.items("approvals").isEmpty() && requests.items("calls").isEmpty()
                ? markers(state, key).stream().flatMap(markers -> markers.pendingWork(state))
                : Stream.of(PendingWork.interrupt(state, key));
    }

    /** Returns the markers in a conversation's log. A stub does not name the log, and its large record may be unreadable. */
    private static List<Markers> markers(IdleState state, Key record) {
        DocumentBuilder value = state.object(record);
        Stream<String> logs = Stream.of("log/" + value.text("log"));
        if (value.flag("large")) {
            String prefix = "log/" + record.name() + "/";
            var first = new PageRequest(prefix, null, LOGS_MAX, Long.MAX_VALUE);
            logs = state.view().agents(state.timeline(), state.namespace(), first).items().stream()
                    .filter(log -> log.indexOf('/', prefix.length()) < 0);
        }
        return logs.map(log -> Markers.of(state, state.agent(log))).toList();
    }

    /** Returns whether a key of the index lists a conversation that is gone. */
    static boolean isStale(IdleState state, Key entry) {
        return INDEXED.matcher(entry.name()).matches()
                && state.value(entry) instanceof JsonString id
                && !state.has(state.agent(RECORDS).key(id.value()));
    }

    /** Returns whether an agent is a log that neither its conversation nor a fork can read. */
    static boolean isOrphanedLog(IdleState state, Agent agent) {
        Matcher name = LOG.matcher(agent.id());
        if (!name.matches() || isShared(state, agent)) {
            return false;
        }
        Key record = state.agent(RECORDS).key(name.group(2));
        String current = state.object(record).text("log");
        boolean isReplaced = !current.isEmpty() && !current.equals(name.group(1));
        return (isReplaced || !state.has(record))
                && state.first(agent, "", Shapes.SAMPLE).anyMatch(entry -> isPlaced(state, entry));
    }

    /** Returns whether a fork points into a log. */
    static boolean isShared(IdleState state, Agent log) {
        return state.has(log.key(STATE)) && !state.value(log.key(STATE)).equals(RELEASED);
    }

    /** Returns the keys of a log, each after the key that locates it, and its state last. */
    static Stream<Key> ofLog(IdleState state, Agent log) {
        Stream<Key> entries = state.keys(log, "")
                .filter(key -> isPlaced(state, key) || Shapes.hasMembers(state, key, "parent_id", "message"))
                .flatMap(entry -> isPlaced(state, entry) ? Stream.of(place(state, entry), entry) : Stream.of(entry));
        return Stream.concat(entries, Stream.of(log.key(STATE)).filter(state::has));
    }

    private static boolean isPlaced(IdleState state, Key entry) {
        return state.value(place(state, entry))
                .equals(new JsonString(entry.agent().id()));
    }

    private static Key place(IdleState state, Key entry) {
        return state.agent(PLACES).key(entry.name());
    }
}
