package io.statehouse.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.expiry.SampleThread;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.apply.NaiveState;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reference model of idle expiry, for an adapter's thread and the session with the same id.
 *
 * <p>Each keeps all its keys until it is idle and no run is unfinished. The first commit of its removal ends it.
 */
final class NaiveConversation {
    /** The sweep looks for sessions only in namespaces that have a catalog. It is never deleted. */
    static final String CATALOG = "@event-sessions indexed";

    private final SampleThread layout;
    private final String id;
    private final long idleMillis;
    private final Part thread = new Part();
    private final Part session = new Part();
    private long messages;
    private boolean isRunning;

    /** The keys that were written since the last expiry, and the time of the last write. */
    private static final class Part {
        final Set<Key> keys = new HashSet<>();
        long writtenMillis;

        List<KeyOperation> write(List<String> lines, long now) {
            lines.forEach(line -> keys.add(SampleThread.key(line)));
            writtenMillis = now;
            return SampleThread.puts(lines);
        }

        long missing(NaiveState model) {
            return keys.stream()
                    .filter(key -> Objects.requireNonNull(model.latest(key)).isTombstone())
                    .count();
        }
    }

    NaiveConversation(SampleThread layout, String id, long idleMillis) {
        this.layout = layout;
        this.id = id;
        this.idleMillis = idleMillis;
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean hasSession() {
        return !session.keys.isEmpty();
    }

    /** Returns the writes of the next message. */
    List<KeyOperation> say(long now) {
        messages++;
        return thread.write(layout.message(id, messages), now);
    }

    /** Returns the writes that start the session's run, or complete it. */
    List<KeyOperation> toggleRun(long now) {
        isRunning = !isRunning;
        String run = EventKeys.hash("run");
        String status = isRunning ? "running" : "completed";
        return session.write(
                List.of(
                        "@events:%s session {'id':'%s'}".formatted(id, id),
                        "@events:%s %s {'id':'run','status':'%s','started_at':'2027-01-15T08:00:00Z'}"
                                .formatted(id, EventKeys.RUN_RECORD + run, status),
                        "@runs %s '%s'".formatted(Pauses.indexPrefix(id) + run, id)),
                now);
    }

    /** Checks that the rules allow whatever the latest entry has deleted. */
    void check(NaiveState model, long now, Consumer<String> events) {
        boolean isVisible = layout.isVisible(model::latest, id, messages);
        if (!thread.keys.isEmpty() && (!isVisible || thread.missing(model) > 0 || isMarked(model))) {
            // LangGraph4j loses its oldest checkpoints first, and can read the newest until then.
            assertThat(layout != SampleThread.LANGGRAPH4J && isVisible)
                    .as("%s is visible with keys missing", id)
                    .isFalse();
            expire(thread, now);
            events.accept("thread expired");
        }
        if (thread.keys.isEmpty()) {
            // A list numbers its items by the version of its head, which an expiry advances too.
            StoredEntry head =
                    model.latest(SampleThread.key(layout.message(id, 0).getFirst()));
            messages = head == null ? 0 : head.version();
        }
        if (session.missing(model) > 0) {
            assertThat(session.missing(model))
                    .as("deleted keys of session %s", id)
                    .isEqualTo(session.keys.size());
            expire(session, now);
            events.accept("session expired");
        }
        if (isRunning && now - session.writtenMillis > idleMillis) {
            events.accept("kept by a run");
        }
    }

    /** Whether a removal began after the last message. Its first commit may delete only an earlier conversation's keys. */
    private boolean isMarked(NaiveState model) {
        Key message = SampleThread.key(layout.message(id, messages).get(1));
        StoredEntry written = Objects.requireNonNull(model.latest(message));
        StoredEntry marker = model.latest(message.agent().key("0/statehouse-expiry"));
        return marker != null && !marker.isTombstone() && marker.commitTs().isAfter(written.commitTs());
    }

    private void expire(Part part, long now) {
        assertThat(isRunning).as("%s expired during a run", id).isFalse();
        assertThat(now - part.writtenMillis).as("idle time of %s", id).isGreaterThanOrEqualTo(idleMillis);
        part.keys.clear();
    }
}
