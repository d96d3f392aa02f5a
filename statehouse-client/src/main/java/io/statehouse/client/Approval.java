package io.statehouse.client;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An approval as it was when the cluster was asked.
 *
 * @param arguments the exact arguments that the action was requested with
 * @param digest stands for action and arguments; the same whatever the order of members
 * @param decision null = there is none yet
 * @param timeline the name of the timeline on which it was requested; empty if an earlier release stored the request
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

    /** Creates an approval without a timeline and a session. */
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

    /** What can be done with an approval. */
    public enum Status {
        /** It can be decided. */
        PENDING,
        /** It can be used, once. */
        APPROVED,
        /** It was refused, or withdrawn. */
        REFUSED,
        /** It was used. */
        USED,
        /** Its deadline has passed. */
        EXPIRED
    }

    /**
     * Who decided, when and why.
     *
     * @param token the name of the decider's token; empty where the cluster asks for none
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
