package io.statehouse.client;

import io.statehouse.proto.agent.ApprovalContract;
import io.statehouse.proto.agent.ApprovalContract.ApprovalInfo;
import io.statehouse.proto.agent.ApprovalContract.DecisionInfo;
import io.statehouse.proto.agent.ReservedKeys;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an approval request and its decision.
 *
 * @param id the ID chosen by the requester
 * @param status the status when the approval was read
 * @param action the name of the action
 * @param arguments the exact arguments that were requested
 * @param digest a hash of the action and arguments, independent of the order of object members
 * @param expiresAt the time after which it can no longer be decided or used
 * @param decision the decision, or null if there is none yet
 * @param timeline the timeline on which it was requested, or empty if an earlier release stored the request
 * @param session the session that the requester named, or empty
 * @param requestedBy the token or verified person that requested it; empty without authentication, or if an earlier release stored it
 * @param earlier the ledger keys of the calls that this one may repeat
 */
public record Approval(
        String id,
        Status status,
        String action,
        Json arguments,
        String digest,
        Instant expiresAt,
        @Nullable Decision decision,
        String timeline,
        String session,
        String requestedBy,
        List<String> earlier) {
    /**
     * Creates an approval without an authenticated requester.
     *
     * @param id the ID chosen by the requester
     * @param status the status when the approval was read
     * @param action the name of the action
     * @param arguments the exact arguments that were requested
     * @param digest a hash of the action and arguments, independent of the order of object members
     * @param expiresAt the time after which it can no longer be decided or used
     * @param decision the decision, or null if there is none yet
     * @param timeline the timeline on which it was requested, or empty
     * @param session the session that the requester named, or empty
     */
    public Approval(
            String id,
            Status status,
            String action,
            Json arguments,
            String digest,
            Instant expiresAt,
            @Nullable Decision decision,
            String timeline,
            String session) {
        this(id, status, action, arguments, digest, expiresAt, decision, timeline, session, "", List.of());
    }

    /**
     * Creates an approval without a timeline or a session.
     *
     * @param id the ID chosen by the requester
     * @param status the status when the approval was read
     * @param action the name of the action
     * @param arguments the exact arguments that were requested
     * @param digest a hash of the action and arguments, independent of the order of object members
     * @param expiresAt the time after which it can no longer be decided or used
     * @param decision the decision, or null if there is none yet
     */
    public Approval(
            String id,
            Status status,
            String action,
            Json arguments,
            String digest,
            Instant expiresAt,
            @Nullable Decision decision) {
        this(id, status, action, arguments, digest, expiresAt, decision, "", "");
    }

    /** The lifecycle state of an approval. */
    public enum Status {
        /** Awaiting a decision. */
        PENDING,
        /** Approved and available for a single use. */
        APPROVED,
        /** Refused, or withdrawn after approval. */
        REFUSED,
        /** Already consumed. */
        USED,
        /** Past its deadline. */
        EXPIRED
    }

    /**
     * The record of who decided an approval, when and why.
     *
     * @param by the name that the decider gave
     * @param token the name of the decider's access token, or empty if the cluster does not require authentication
     * @param reason the decider's explanation
     * @param at the time of the decision
     */
    public record Decision(String by, String token, String reason, Instant at) {}

    static Approval of(ApprovalInfo info) {
        DecisionInfo decision = info.decision();
        return new Approval(
                info.id(),
                Status.valueOf(info.status().name()),
                info.action(),
                Json.of(Json.ofTrusted(info.arguments().text()).toJava()),
                info.digest(),
                Instant.parse(info.expiresAt()),
                decision == null
                        ? null
                        : new Decision(
                                decision.by(),
                                orEmpty(decision.token()),
                                orEmpty(decision.reason()),
                                Instant.parse(decision.at())),
                orEmpty(info.timeline()),
                orEmpty(info.session()),
                orEmpty(info.requestedBy()),
                info.earlier() == null
                        ? List.of()
                        : info.earlier().stream()
                                .map(ApprovalContract.EarlierCall::key)
                                .toList());
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    /** Returns the key whose deletion consumes the approval. */
    StateKey grant() {
        return StateKey.of(ReservedKeys.DECISIONS, ReservedKeys.GRANT + id + "/" + digest);
    }
}
