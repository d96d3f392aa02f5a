package io.statehouse.client;

import io.statehouse.proto.agent.ApprovalContract;
import io.statehouse.proto.agent.ApprovalContract.ApprovalPage;
import io.statehouse.proto.agent.ApprovalContract.DecideApproval;
import io.statehouse.proto.agent.ApprovalContract.GetApproval;
import io.statehouse.proto.agent.ApprovalContract.ListApprovals;
import io.statehouse.proto.agent.ApprovalContract.RequestApproval;
import io.statehouse.proto.agent.ApprovalContract.UseApproval;
import io.statehouse.proto.agent.ApprovalContract.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Single-use approvals for actions with exact arguments. An agent requests an approval, a person or policy decides, and
 * one transaction consumes it. Obtain an instance from {@link AgentClient#approvals}.
 *
 * <p>An attempt to use an approval that is not usable is refused with {@code FENCED}. The detail {@code reason} is then
 * {@code pending}, {@code changed}, {@code refused}, {@code used} or {@code expired}.
 *
 * {@snippet :
 * Json order = Json.parse("{\"item\": \"S-40\", \"pieces\": 200}");
 * Approvals approvals = db.agentLayer().approvals("buyer");
 * approvals.request("order-7", "buy", order, "stock is low", Duration.ofHours(8));
 * if (approvals.await("order-7", Duration.ofHours(1)).status() == Approval.Status.APPROVED) {
 *     db.commit(Commit.builder().put("orders", "7", order).use(approvals.require("order-7", "buy", order)).build());
 * }
 * }
 */
public final class Approvals {
    /** The longest wait of one request, which bounds the delay if its node fails. */
    private static final Duration POLL = Duration.ofSeconds(1);

    private final AgentClient agents;
    private final String requester;

    Approvals(AgentClient agents, String requester) {
        this.agents = agents;
        this.requester = requester;
    }

    /**
     * Requests an approval, or returns the existing request with this ID. The call is idempotent, so a restarted agent
     * can repeat it and resume.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param action the name of the action
     * @param arguments the exact arguments of the action
     * @param reason an explanation for the person who decides
     * @param timeToLive how long the approval can be decided and used
     * @return the approval in its current state
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the ID was used with different arguments
     */
    public Approval request(String id, String action, Json arguments, String reason, Duration timeToLive) {
        return request(id, action, arguments, reason, timeToLive, "");
    }

    /**
     * Requests an approval on behalf of a session; see {@link #request(String, String, Json, String, Duration)}.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param action the name of the action
     * @param arguments the exact arguments of the action
     * @param reason an explanation for the person who decides
     * @param timeToLive how long the approval can be decided and used
     * @param session the ID of the session or thread, shown to the person who decides; may be empty
     * @return the approval in its current state
     */
    public Approval request(
            String id, String action, Json arguments, String reason, Duration timeToLive, String session) {
        var request = new RequestApproval(
                id,
                action,
                arguments.raw(),
                requester,
                reason,
                timeToLive.toMillis(),
                session.isEmpty() ? null : session,
                null);
        return Approval.of(agents.call(ApprovalContract.REQUEST, request).approval());
    }

    /**
     * {@return the current state of an approval}
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     */
    public Approval get(String id) {
        return Approval.of(agents.call(ApprovalContract.GET, new GetApproval(id, null)));
    }

    /**
     * Waits until an approval is decided or expires.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param maxWait the maximum time to wait
     * @return the approval, which is still pending if the wait timed out
     */
    public Approval await(String id, Duration maxWait) {
        long end = System.nanoTime() + maxWait.toNanos();
        while (true) {
            long left = Math.max(0, Duration.ofNanos(end - System.nanoTime()).toMillis());
            var request = new GetApproval(id, Math.min(left, POLL.toMillis()));
            Approval approval = Approval.of(agents.call(ApprovalContract.GET, request));
            if (approval.status() != Approval.Status.PENDING || left == 0) {
                return approval;
            }
        }
    }

    /**
     * Approves a pending request. Requires the approver or operator role in the namespace.
     *
     * @param shown the approval as it was shown to the decider; its digest must match the stored request
     * @param by the decider's name
     * @param reason the decider's explanation
     * @return the updated approval
     */
    public Approval approve(Approval shown, String by, String reason) {
        return decide(shown, Verdict.APPROVED, by, reason);
    }

    /**
     * Refuses a pending request, or withdraws an approval that has not been used. Requires the approver or operator role in the
     * namespace.
     *
     * @param shown the approval as it was shown to the decider; its digest must match the stored request
     * @param by the decider's name
     * @param reason the decider's explanation
     * @return the updated approval
     */
    public Approval refuse(Approval shown, String by, String reason) {
        return decide(shown, Verdict.REFUSED, by, reason);
    }

    private Approval decide(Approval shown, Verdict verdict, String by, String reason) {
        return Approval.of(agents.call(
                ApprovalContract.DECIDE,
                new DecideApproval(shown.id(), verdict, by, reason, shown.digest(), null, null)));
    }

    /**
     * Checks that an approval is usable for exactly this action and these arguments, without consuming it.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param action the name of the action
     * @param arguments the exact arguments of the action
     * @return the approval, to pass to {@link Commit.Builder#use}
     * @throws StatehouseException.Refused with {@code FENCED} if the approval is not usable
     */
    public Approval require(String id, String action, Json arguments) {
        return Approval.of(agents.call(ApprovalContract.CHECK, new UseApproval(id, action, arguments.raw()))
                .approval());
    }

    /**
     * Atomically checks and consumes an approval. Use this for an action that is neither a commit nor a
     * {@link Tools tool call}.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param action the name of the action
     * @param arguments the exact arguments of the action
     * @return the consumed approval
     * @throws StatehouseException.Refused with {@code FENCED} if the approval is not usable
     */
    public Approval use(String id, String action, Json arguments) {
        return Approval.of(agents.call(ApprovalContract.USE, new UseApproval(id, action, arguments.raw())));
    }

    /** {@return all approvals in the namespace that await a decision} */
    public List<Approval> pending() {
        List<Approval> pending = new ArrayList<>();
        String after = "";
        while (after != null) {
            ApprovalPage page = agents.call(ApprovalContract.LIST, new ListApprovals(null, null, after));
            page.approvals().forEach(approval -> pending.add(Approval.of(approval)));
            after = page.next();
        }
        return pending;
    }
}
