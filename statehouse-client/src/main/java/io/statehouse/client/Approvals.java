package io.statehouse.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Approvals of actions with exact arguments: an agent requests one, a person or a policy decides, and one transaction uses it.
 *
 * <p>An approval that cannot be used is refused with FENCED; the detail {@code reason} says why: {@code pending}, {@code changed},
 * {@code refused}, {@code used} or {@code expired}.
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
     * Requests approval, or tells what has become of the request that was made under this id. So an agent that was restarted asks
     * again and goes on.
     *
     * @param id chosen by the caller, such as {@code order-7}
     * @param reason for the person who decides
     * @param timeToLive after which it can neither be decided nor used
     * @throws StatehouseException.Refused RULE_BROKEN when the id was used for other arguments
     */
    public Approval request(String id, String action, Json arguments, String reason, Duration timeToLive) {
        return request(id, action, arguments, reason, timeToLive, "");
    }

    /**
     * Like {@link #request(String, String, Json, String, Duration)}, and records the session that needs the approval.
     *
     * @param session the id of the session or thread, shown to the person who decides; may be empty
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

    /** What has become of it. */
    public Approval get(String id) {
        return Approval.of(agents.query("approval.get", Map.of("id", id)));
    }

    /** Waits until it is decided or has expired; after the patience it may still be pending. */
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

    /** Approves what is pending; for operators of the namespace. */
    public Approval approve(Approval shown, String by, String reason) {
        return decide(shown, "approved", by, reason);
    }

    /** Refuses what is pending, or withdraws an approval that was not used yet; for operators of the namespace. */
    public Approval refuse(Approval shown, String by, String reason) {
        return decide(shown, "refused", by, reason);
    }

    /** The digest says that what is decided is what was shown. */
    private Approval decide(Approval shown, String decision, String by, String reason) {
        var decided =
                Map.of("id", shown.id(), "decision", decision, "by", by, "reason", reason, "digest", shown.digest());
        return Approval.of(agents.execute("approval.decide", decided));
    }

    /** An approval that can be used for exactly these arguments, to be named by {@link Commit.Builder#use}. */
    public Approval require(String id, String action, Json arguments) {
        return Approval.of(agents.query("approval.check", action(id, action, arguments)));
    }

    /** Uses an approval up, for an action that is no commit and no {@link Tools tool}. */
    public Approval use(String id, String action, Json arguments) {
        return Approval.of(agents.execute("approval.use", action(id, action, arguments)));
    }

    /** All that can be decided. */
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
