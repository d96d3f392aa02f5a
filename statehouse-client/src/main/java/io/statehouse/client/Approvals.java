package io.statehouse.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Single-use approvals for actions with exact arguments. An agent requests an approval, a person or policy decides, and
 * one transaction consumes it. Obtain an instance from {@link AgentClient#approvals}.
 *
 * <p>An attempt to use an approval that is not usable is refused with {@code FENCED}. The detail {@code reason} is then
 * {@code pending}, {@code changed}, {@code refused}, {@code used} or {@code expired}.
 */
public final class Approvals {
    /** How long one call waits: a node that is lost meanwhile costs no more. */
    private static final Duration LOOK = Duration.ofSeconds(1);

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
        Map<String, @Nullable Object> asked = action(id, action, arguments);
        asked.put("requester", requester);
        asked.put("reason", reason);
        asked.put("session", session.isEmpty() ? null : session);
        asked.put("ttl_ms", timeToLive.toMillis());
        return Approval.of(agents.execute("approval.request", asked));
    }

    private static Map<String, @Nullable Object> action(String id, String action, Json arguments) {
        return new HashMap<>(Map.of("id", id, "action", action, "arguments", arguments));
    }

    /**
     * {@return the current state of an approval}
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     */
    public Approval get(String id) {
        return Approval.of(agents.query("approval.get", Map.of("id", id)));
    }

    /**
     * Waits until an approval is decided or expires.
     *
     * @param id the approval ID, chosen by the requester, such as {@code order-7}
     * @param patience the maximum time to wait
     * @return the approval, which is still pending if the wait timed out
     */
    public Approval await(String id, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            long left = Math.max(0, Duration.ofNanos(end - System.nanoTime()).toMillis());
            var asked = Map.of("id", id, "wait_ms", Math.min(left, LOOK.toMillis()));
            Approval approval = Approval.of(agents.query("approval.get", asked));
            if (approval.status() != Approval.Status.PENDING || left == 0) {
                return approval;
            }
        }
    }

    /**
     * Approves a pending request. Requires the operator role in the namespace.
     *
     * @param shown the approval as it was shown to the decider; its digest must match the stored request
     * @param by the decider's name
     * @param reason the decider's explanation
     * @return the updated approval
     */
    public Approval approve(Approval shown, String by, String reason) {
        return decide(shown, "approved", by, reason);
    }

    /**
     * Refuses a pending request, or withdraws an approval that has not been used. Requires the operator role in the
     * namespace.
     *
     * @param shown the approval as it was shown to the decider; its digest must match the stored request
     * @param by the decider's name
     * @param reason the decider's explanation
     * @return the updated approval
     */
    public Approval refuse(Approval shown, String by, String reason) {
        return decide(shown, "refused", by, reason);
    }

    /** The digest says that what is decided is what was shown. */
    private Approval decide(Approval shown, String decision, String by, String reason) {
        var decided =
                Map.of("id", shown.id(), "decision", decision, "by", by, "reason", reason, "digest", shown.digest());
        return Approval.of(agents.execute("approval.decide", decided));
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
        return Approval.of(agents.query("approval.check", action(id, action, arguments)));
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
        return Approval.of(agents.execute("approval.use", action(id, action, arguments)));
    }

    /** {@return all approvals in the namespace that await a decision} */
    public List<Approval> pending() {
        List<Approval> pending = new ArrayList<>();
        String after = "";
        while (after != null) {
            Map<String, @Nullable Object> page =
                    agents.query("approval.list", Map.of("after", after)).toMap();
            ((List<?>) Objects.requireNonNull(page.get("approvals")))
                    .forEach(approval -> pending.add(Approval.of(Json.of(approval))));
            after = (String) page.get("next");
        }
        return pending;
    }
}
