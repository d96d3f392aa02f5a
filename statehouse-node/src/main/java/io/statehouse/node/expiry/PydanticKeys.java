package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonString;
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

    private static final String LARGE_RECORDS = "large-conversations";
    private static final String PLACES = "entries";
    private static final Pattern LOG = Pattern.compile("log/((.*)/[^/]+)", Pattern.DOTALL);
    private static final Pattern INDEXED = Pattern.compile("(all|\\p{XDigit}{32})/\\d{18}/\\p{XDigit}{32}");

    private PydanticKeys() {}

    /** Deletes an idle key if it is the record of a conversation. */
    static void planRecord(IdleState state, Key key, Removal removal) {
        DocumentBuilder record = state.object(key);
        Key large = state.agent(LARGE_RECORDS).key(key.name());
        boolean isRecord = (record.has("revision") && record.text("log").startsWith(key.name() + "/"))
                || (state.hasShape(key, "scope", "large") && state.has(large));
        if (isRecord && IdleSessions.requireUnused(state, List.of(key.name()), removal)) {
            removal.deleteUnchanged(key);
            removal.deleteUnchanged(large);
            removal.countConversation();
        }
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
        if (!name.matches() || state.value(agent.key(STATE)).equals(new JsonString("shared"))) {
            return false;
        }
        Key record = state.agent(RECORDS).key(name.group(2));
        String current = state.object(record).text("log");
        boolean isReplaced = !current.isEmpty() && !current.equals(name.group(1));
        return (isReplaced || !state.has(record))
                && state.first(agent, "", ThreadLayout.SAMPLE).anyMatch(entry -> isPlaced(state, entry));
    }

    /** Returns the keys of a log, each after the key that locates it, and its state last. */
    static Stream<Key> ofLog(IdleState state, Agent log) {
        Stream<Key> entries = state.keys(log, "")
                .filter(key -> !key.name().equals(STATE))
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
