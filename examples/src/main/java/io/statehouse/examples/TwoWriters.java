package io.statehouse.examples;

import static io.statehouse.examples.ExampleEnvironment.say;

import io.statehouse.client.AgentClient;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException.Refused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Two writers repeatedly take over a session from each other, and neither can write during the other's turn.
 *
 * <p>Like a process that was paused, the previous writer does not know that it has lost the lease. It tries to write, and the
 * server refuses the write because its fencing token is outdated.
 */
public final class TwoWriters {
    private static final int TURNS = 6;
    private static final int EVENTS_PER_TURN = 2;

    /** The time to live of a writer's lease. */
    private static final Duration TURN_MAX = Duration.ofMinutes(5);

    private final AgentClient agents;
    private final EventLog log;

    private TwoWriters(AgentClient agents, EventLog log) {
        this.agents = agents;
        this.log = log;
    }

    /** Runs the example. The argument is the session name. */
    public static void main(String[] args) {
        try (StatehouseClient client = ExampleEnvironment.connect()) {
            String session = args.length > 0 ? args[0] : "two-writers";
            AgentClient agents = client.agentLayer();
            new TwoWriters(agents, EventLog.open(agents, session, "fenced")).run();
        }
    }

    private void run() {
        long written = log.count();
        if (written > 0) {
            say("resumes after event " + written);
        }
        while (written < (long) TURNS * EVENTS_PER_TURN) {
            written = turn(written);
        }
        requireTurns(log.read());
        say("finished: " + TURNS + " turns, and no writer wrote out of turn");
    }

    /** Runs the rest of one writer's turn. At its end, the other writer tries to write. */
    private long turn(long before) {
        long turn = before / EVENTS_PER_TURN;
        List<?> old = open(writer(turn + 1));
        List<?> fence = open(writer(turn));
        long written = before;
        while (written < (turn + 1) * EVENTS_PER_TURN) {
            ExampleEnvironment.pause();
            boolean isWritten = log.append(
                    written, "custom", Map.of("writer", writer(turn), "turn", turn), Map.of("fences", fence));
            written = isWritten ? written + 1 : log.count();
        }
        say("turn " + (turn + 1) + " of " + TURNS + ": " + writer(turn) + " wrote, " + writer(turn + 1) + " was "
                + (isRefused(written, turn + 1, old) ? "refused" : "NOT REFUSED"));
        return written;
    }

    private static String writer(long turn) {
        return turn % 2 == 0 ? "one" : "two";
    }

    /** Becomes the session's writer, and returns the fence that its writes must pass. */
    private List<?> open(String writer) {
        Map<?, ?> opened = agents.execute(
                        "events.open_writer", Map.of("id", log.id(), "writer", writer, "ttl_ms", TURN_MAX.toMillis()))
                .toMap();
        return ((List<?>) Objects.requireNonNull(opened.get("leases")))
                .stream()
                        .map(lease -> (Map<?, ?>) lease)
                        .map(lease -> Map.of(
                                "resource",
                                Objects.requireNonNull(lease.get("resource")),
                                "token",
                                Objects.requireNonNull(lease.get("token"))))
                        .toList();
    }

    private boolean isRefused(long written, long turn, List<?> staleFence) {
        try {
            boolean _ = log.append(
                    written, "custom", Map.of("writer", writer(turn), "turn", turn), Map.of("fences", staleFence));
            return false;
        } catch (Refused e) {
            return e.code() == RefusalCode.FENCED;
        }
    }

    private static void requireTurns(List<Map<?, ?>> events) {
        for (int index = 0; index < TURNS * EVENTS_PER_TURN; index++) {
            Map<?, ?> payload =
                    (Map<?, ?>) Objects.requireNonNull(events.get(index).get("payload"));
            if (!writer(index / EVENTS_PER_TURN).equals(payload.get("writer"))) {
                throw new IllegalStateException("event " + (index + 1) + " is of " + payload);
            }
        }
    }
}
