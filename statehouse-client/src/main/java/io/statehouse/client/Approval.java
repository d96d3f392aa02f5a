package io.statehouse.client;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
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
        String session) {
    /** Where a namespace keeps its decisions. */
    private static final String DECISIONS = "@decisions";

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

    static Approval of(Json answer) {
        Map<String, @Nullable Object> told = answer.toMap();
        return new Approval(
                text(told, "id"),
                Status.valueOf(text(told, "status").toUpperCase(Locale.ROOT)),
                text(told, "action"),
                Json.of(told.get("arguments")),
                text(told, "digest"),
                Instant.parse(text(told, "expires_at")),
                told.get("decision") instanceof Map<?, ?> decision
                        ? new Decision(
                                text(decision, "by"),
                                text(decision, "token"),
                                text(decision, "reason"),
                                Instant.parse(text(decision, "at")))
                        : null,
                text(told, "timeline"),
                text(told, "session"));
    }

    private static String text(Map<?, ?> members, String name) {
        return members.get(name) instanceof String text ? text : "";
    }

    /** The key whose delete uses the approval up. */
    StateKey grant() {
        return StateKey.of(DECISIONS, "grant/" + id + "/" + digest);
    }
}
