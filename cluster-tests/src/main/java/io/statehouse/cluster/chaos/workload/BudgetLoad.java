package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.TxnId;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * W17: all callers spend one budget until it is exhausted, then the next. They settle, release or abandon their
 * reservations. Every budget is read at the end of the run.
 */
public final class BudgetLoad extends Workload {
    private static final long LIMIT = 60;
    private static final long AMOUNT_MAX = 5;
    private static final int LOOK_PERCENT = 10;
    private static final int SILENT_PERCENT = 10;
    private static final int RELEASE_PERCENT = 30;
    private static final int TRIES_MAX = 3;
    private static final int LAST_TRIES_MAX = 20;

    /** Long enough that no reservation expires during a run. */
    private static final long TTL_MILLIS = 3_600_000;

    private final AtomicLong newest = new AtomicLong();

    public BudgetLoad() {
        super(Load.BUDGETS, "budgets", 4);
    }

    private static String name(long budget) {
        return "buyer-" + budget;
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            long budget = newest.get();
            if (budget == 0) {
                open(1, desk);
            } else if (desk.chance(LOOK_PERCENT)) {
                var _ = look(budget, desk);
            } else {
                spend(budget, desk);
            }
        };
    }

    private void open(long budget, Desk desk) {
        var params = Map.of("budget", "agent:" + name(budget), "tokens", LIMIT);
        if (ask(desk, "budget.set", params) instanceof Response.Answered) {
            newest.accumulateAndGet(budget, Math::max);
        }
    }

    private void spend(long budget, Desk desk) {
        long amount = 1 + desk.random().nextLong(AMOUNT_MAX);
        var params = Map.of("agent", name(budget), "tokens", amount, "ttl_ms", TTL_MILLIS);
        Response held = ask(desk, "budget.reserve", params);
        if (held instanceof Response.Refused refused && refused.code().equals("QUOTA_EXCEEDED")) {
            open(budget + 1, desk);
        } else if (held instanceof Response.Answered answered && !desk.chance(SILENT_PERCENT)) {
            String id = JsonMembers.parse(answered.json()).text("id");
            var _ = desk.chance(RELEASE_PERCENT)
                    ? ask(desk, "budget.release", Map.of("id", id))
                    : ask(
                            desk,
                            "budget.settle",
                            Map.of("id", id, "tokens", desk.random().nextLong(amount + 1)));
        }
    }

    /** Retries with the same id until there is a response. */
    private static @Nullable Response ask(Desk desk, String method, Map<String, ?> params) {
        TxnId id = desk.client().newId();
        Response answer = null;
        for (int attempt = 0; attempt < TRIES_MAX && answer == null; attempt++) {
            answer = desk.anyClient().execute(id, method, params);
        }
        return answer;
    }

    /** Lists budgets starting after a name that is a prefix of this budget's key. */
    private static @Nullable Response look(long budget, Desk desk) {
        return desk.anyClient().query("budget.list", Map.of("after", "agent:" + name(budget), "limit", 1));
    }

    @Override
    void conclude(Desk desk) {
        for (long budget = 1; budget <= newest.get(); budget++) {
            Response answer = null;
            for (int attempt = 0; attempt < LAST_TRIES_MAX && !(answer instanceof Response.Answered); attempt++) {
                answer = look(budget, desk);
            }
        }
    }
}
