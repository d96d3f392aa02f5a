package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the events of one run from its session, in which those of other runs may be interleaved. */
public final class RunSteps {
    private static final long PAGE_BYTES_MAX = 1 << 20;

    /** The final response is searched for among this many events before the run's end. */
    private static final int RESULT_EVENTS_MAX = 2_000;

    private final MethodCall call;
    private final StateView view;
    private final String sessionId;
    private final EventKeys keys;
    private final StoredRun run;

    /** The last sequence number that can be the run's. */
    private final long last;

    public RunSteps(MethodCall call, StateView view, String sessionId, StoredRun run) {
        this.call = call;
        this.view = view;
        this.sessionId = sessionId;
        this.keys = EventKeys.of(call, sessionId);
        this.run = run;
        long length = Keys.version(view, keys.events());
        // Calls that were in flight, and withdrawals, are recorded after any other end.
        this.last = run.status() == RunStatus.COMPLETED
                ? LatestPayloads.lastCommittedBy(
                        view,
                        keys,
                        Objects.requireNonNull(view.find(keys.run(run.hash()))).commitTs(),
                        length)
                : length;
    }

    /** The run's events among those up to the sequence number {@code after}. */
    public record Page(List<EventInfo> events, long after, boolean hasMore) {}

    private record Step(EventInfo event, DocumentBuilder payload, long bytes) {
        boolean isAnswer() {
            return event.type().equals("run_result")
                    || (event.type().equals("llm_response") && !payload.has("parent") && !payload.flag("duplicate"));
        }

        long attempt() {
            return Math.max(1, payload.number("attempt"));
        }
    }

    /** Examines up to {@code limit} events of the session. */
    public Page after(long sequence, int limit) {
        List<EventInfo> events = new ArrayList<>();
        long number = Math.max(sequence, run.eventsBefore());
        long bytes = 0;
        for (int examined = 0; number < last && examined < limit && bytes < PAGE_BYTES_MAX; examined++) {
            Step step = read(++number);
            bytes += step == null ? 0 : step.bytes;
            if (step != null && isOwn(step)) {
                events.add(step.event);
            }
        }
        return new Page(events, number, number < last);
    }

    /**
     * Returns the recorded result, or else the last outermost model response, or null. One that an overtaken attempt recorded
     * late does not count.
     */
    public @Nullable EventInfo result() {
        EventInfo result = null;
        long latest = 0;
        long first = Math.max(run.eventsBefore(), last - RESULT_EVENTS_MAX);
        for (long number = last; number > first && latest < run.attempt(); number--) {
            Step step = read(number);
            if (step != null && isOwn(step) && step.isAnswer() && step.attempt() > latest) {
                result = step.event;
                latest = step.attempt();
            }
        }
        return result;
    }

    private boolean isOwn(Step step) {
        return step.payload.text("run").equals(run.id());
    }

    private @Nullable Step read(long number) {
        StoredEntry entry = view.find(KeyOperation.Append.item(keys.events(), number));
        if (entry == null || entry.value() == null) {
            return null;
        }
        DocumentBuilder stored = DocumentBuilder.parse(entry.value());
        JsonBytes large = LargePayloads.find(view, keys, stored);
        EventInfo event =
                NewEvent.describe(stored, large, sessionId, number, NewEvent.time(stored, entry.wallMillis()));
        return large == null
                ? new Step(event, stored.object("payload"), entry.value().length())
                : new Step(event, LargePayloads.leadingMembers(call, keys, large), large.size());
    }
}
