package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * W16: callers request, grant, deny and withdraw the same approvals, and race to use each in a commit. Some try to use
 * one that was never granted or is already used.
 */
public final class ApprovalLoad extends Workload {
    private static final int RECENT = 2;
    private static final int NEW_PERCENT = 20;
    private static final int RASH_PERCENT = 10;
    private static final int REFUSED_PERCENT = 15;

    /** Long enough that no approval expires during a run. */
    private static final long TTL_MILLIS = 3_600_000;

    private static final Agent ORDERS = Words.agent("approved-orders");
    private static final Agent DECISIONS = Words.agent("@decisions");

    private final AtomicLong approvals = new AtomicLong(1);

    public ApprovalLoad() {
        super(Load.APPROVALS, "approvals", 3);
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            long newest = desk.chance(NEW_PERCENT) ? approvals.incrementAndGet() : approvals.get();
            long number = desk.random().nextLong(Math.max(1, newest - RECENT), newest + 1);
            var asked = Map.of(
                    "id", id(number), "action", "buy", "arguments", Map.of("number", number), "ttl_ms", TTL_MILLIS);
            if (desk.execute("approval.request", asked) instanceof Response.Answered answered) {
                goOn(desk, JsonMembers.parse(answered.json()));
            }
        };
    }

    private static String id(long number) {
        return "approval-" + number;
    }

    private static void goOn(Desk desk, JsonMembers approval) {
        String status = approval.text("status");
        boolean isRefusing = desk.chance(REFUSED_PERCENT);
        if (desk.chance(RASH_PERCENT) || (status.equals("approved") && !isRefusing)) {
            use(desk, approval);
        } else if (status.equals("pending") || status.equals("approved")) {
            var decision = Map.of(
                    "id",
                    approval.text("id"),
                    "decision",
                    isRefusing ? "refused" : "approved",
                    "by",
                    "process-" + desk.process());
            var _ = desk.execute("approval.decide", decision);
        }
    }

    /** Performs the equivalent of the Java client's {@code Commit.Builder.use} with the history's types. */
    private static void use(Desk desk, JsonMembers approval) {
        String id = approval.text("id");
        Key grant = DECISIONS.key("grant/" + id + "/" + approval.text("digest"));
        List<KeyOperation> operations =
                List.of(Words.put(ORDERS.key(id), desk.process()), new KeyOperation.Delete(grant));
        var _ = desk.anyClient().commit(desk.client().newId(), operations, List.of(new CommitCondition.Exists(grant)));
    }
}
