package io.statehouse.node.expiry;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sessions of the Claude Agent SDK and Google ADK.
 *
 * <p>A session is a head in the agent of its project or app, and a log in the agent {@code PROJECT/NAME}. Deleting the head ends it
 * atomically, because the next head gets another log number.
 */
final class NumberedLogs {
    static final String ADK_HEADS = "sessions/";

    private NumberedLogs() {}

    /** Returns the commit that deletes the heads of a Claude session and its subagents, or null unless all are idle. */
    static @Nullable Removal planClaudeHeads(IdleState state, Agent log) {
        Key own = head(state, log, "");
        if (!isClaudeHead(state, own) || !state.isIdle(own)) {
            return null;
        }
        String session = own.name().split("/", 2)[0];
        List<Key> heads = Stream.concat(Stream.of(own.agent().key(session)), state.keys(own.agent(), session + "/"))
                .toList();
        Removal removal = new Removal(state);
        if (!heads.stream().allMatch(state::isIdle)
                || !IdleSessions.requireUnused(state, List.of(ThreadIds.ofSegment(session)), removal)) {
            return null;
        }
        heads.stream().filter(head -> isClaudeHead(state, head)).forEach(removal::deleteUnchanged);
        removal.countConversation();
        return removal.isEmpty() ? null : removal;
    }

    private static boolean isClaudeHead(IdleState state, Key key) {
        return state.hasShape(key, "log", "summary");
    }

    /** Deletes an idle key if it is the head of an ADK session. The state of its user and its app stays. */
    static void planAdkHead(IdleState state, Key head, Removal removal) {
        String[] segments = head.name().split("/", -1);
        if (segments.length == 3
                && state.hasShape(head, "log", "state", "updated")
                && IdleSessions.requireUnused(state, List.of(ThreadIds.ofSegment(segments[2])), removal)) {
            removal.deleteUnchanged(head);
            removal.countConversation();
        }
    }

    /** Returns whether an agent is a log whose head was deleted. */
    static boolean isOrphaned(IdleState state, Agent log) {
        if (!log.id().contains("/")) {
            return false;
        }
        List<Key> heads = List.of(head(state, log, ""), head(state, log, ADK_HEADS));
        return heads.stream().anyMatch(state::wasDeleted) && heads.stream().noneMatch(state::has);
    }

    private static Key head(IdleState state, Agent log, String prefix) {
        int slash = log.id().indexOf('/');
        return state.agent(log.id().substring(0, slash)).key(prefix + log.id().substring(slash + 1));
    }
}
