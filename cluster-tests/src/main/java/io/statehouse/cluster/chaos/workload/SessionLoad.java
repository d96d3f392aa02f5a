package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.TxnId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * W13: agents append to shared sessions. Some use leases, which they take over from each other, and keep appending
 * after losing them. Every session is read from its start at the end of the run.
 */
public final class SessionLoad extends Workload {
    private static final int SESSIONS = 2;
    private static final int RESOURCES = 2;
    private static final int EVENTS_AT_ONCE_MAX = 4;
    private static final int READ_PERCENT = 10;
    private static final int PLAIN_PERCENT = 30;
    private static final int TAKE_OVER_PERCENT = 40;
    private static final int RELEASE_PERCENT = 50;
    private static final int TAIL = 20;
    private static final int TRIES_MAX = 20;
    /** Chosen so that some leases outlast a failover and some expire while their holder waits for a response. */
    private static final long TTL_MILLIS = 1_500;

    private final AtomicLong events = new AtomicLong();
    private final List<AtomicLong> newest =
            Stream.generate(AtomicLong::new).limit(SESSIONS).toList();

    public SessionLoad() {
        super(Load.SESSIONS, "sessions", 3);
    }

    @Override
    void prepare(Desk desk) {
        for (int session = 0; session < SESSIONS; session++) {
            TxnId id = desk.client().newId();
            Map<String, String> params = Map.of("id", name(session));
            answered(() -> desk.client().execute(id, "events.create_session", params));
        }
    }

    private static String name(int session) {
        return "session-" + session;
    }

    /** Returns the response to a query that is safe to retry. */
    private static JsonMembers answered(Supplier<@Nullable Response> question) {
        for (int attempt = 0; attempt < TRIES_MAX; attempt++) {
            if (question.get() instanceof Response.Answered answered) {
                return JsonMembers.parse(answered.json());
            }
        }
        throw new IllegalStateException("a session cannot be asked for anything");
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            if (desk.chance(READ_PERCENT)) {
                read(desk);
            } else if (desk.chance(PLAIN_PERCENT)) {
                append(List.of(), desk);
            } else {
                List<Map<String, Object>> fences = acquire(desk);
                int count = fences.isEmpty() ? 0 : 1 + desk.random().nextInt(EVENTS_AT_ONCE_MAX);
                for (int event = 0; event < count; event++) {
                    append(fences, desk);
                }
                if (!fences.isEmpty() && desk.chance(RELEASE_PERCENT)) {
                    var _ = desk.execute("lease.release", Map.of("fences", fences));
                }
            }
        };
    }

    private void read(Desk desk) {
        RecordedClient client = desk.anyClient();
        int session = desk.random().nextInt(SESSIONS);
        long from = Math.max(1, newest.get(session).get() - TAIL);
        var _ = client.query("events.read", Map.of("id", name(session), "from_seq", from));
    }

    private void append(List<Map<String, Object>> fences, Desk desk) {
        int session = desk.random().nextInt(SESSIONS);
        var params = Map.of(
                "session_id",
                name(session),
                "type",
                "custom",
                "payload",
                Map.of("n", events.incrementAndGet(), "fences", fences),
                "fences",
                fences);
        if (desk.execute("events.append", params) instanceof Response.Answered answered) {
            long number = JsonMembers.parse(answered.json()).number("sequence_number");
            newest.get(session).accumulateAndGet(number, Math::max);
        }
    }

    /** Returns the fences of the granted leases, or an empty list if none was granted. */
    private static List<Map<String, Object>> acquire(Desk desk) {
        int first = desk.random().nextInt(RESOURCES);
        List<String> resources = desk.chance(50)
                ? List.of("desk-" + first, "desk-" + (first + 1) % RESOURCES)
                : List.of("desk-" + first);
        Response response = desk.execute(
                "lease.acquire",
                Map.of(
                        "resources",
                        resources,
                        "holder",
                        "process-" + desk.process(),
                        "ttl_ms",
                        TTL_MILLIS,
                        "take_over",
                        desk.chance(TAKE_OVER_PERCENT)));
        if (!(response instanceof Response.Answered answered)) {
            return List.of();
        }
        return JsonMembers.parse(answered.json()).list("leases", JsonMembers::read).stream()
                .map(lease ->
                        Map.<String, Object>of("resource", lease.text("resource"), "token", lease.number("token")))
                .toList();
    }

    @Override
    void conclude(Desk desk) {
        for (int session = 0; session < SESSIONS; session++) {
            String id = name(session);
            long next = 1;
            while (next > 0) {
                var params = Map.of("id", id, "from_seq", next);
                next = answered(() -> desk.client().query("events.read", params))
                        .numberOr("next_seq", 0);
            }
        }
    }
}
