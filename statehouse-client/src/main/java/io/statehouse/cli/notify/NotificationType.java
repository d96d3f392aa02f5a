package io.statehouse.cli.notify;

import java.util.Locale;

/** The types of notifications. The manual's table is generated from these comments. */
enum NotificationType {
    /**
     * An agent requests approval. Data: {@code id}, {@code action}, {@code digest}, {@code requester}, {@code reason},
     * {@code session}, {@code timeline}
     */
    APPROVAL_REQUESTED,
    /** The first of two approvers approves. Data: that of {@code approval.decided} */
    APPROVAL_VOTED,
    /**
     * A person approves or refuses. Data: {@code id}, {@code action}, {@code session}, {@code run}, {@code decision},
     * {@code by}, {@code reason}
     */
    APPROVAL_DECIDED,
    /**
     * A request has been pending for {@code --overdue}. Data: {@code id}, {@code action}, {@code session}, {@code run},
     * {@code expires_at}
     */
    APPROVAL_OVERDUE,
    /**
     * An approval expires unanswered or unused, which refuses its call. Data: {@code id}, {@code action},
     * {@code session}, {@code run}, {@code was_approved}
     */
    APPROVAL_EXPIRED,
    /**
     * The server withdraws an unused approval, for example because a new message superseded its run. Data: {@code id},
     * {@code action}, {@code session}, {@code run}, {@code reason}
     */
    APPROVAL_WITHDRAWN,
    /** An approval is not executed 30 seconds after it was granted. Data: {@code id}, {@code action}, {@code session} */
    APPROVAL_UNUSED,
    /**
     * A tool call's claim expires, or its worker reports an unknown outcome. Data: {@code key}, {@code tool},
     * {@code holder}, {@code session}, {@code error}
     */
    TOOL_OUTCOME_UNKNOWN,
    /**
     * A run has lost its worker and was not taken over yet. Data: {@code agent}, {@code session}, {@code run},
     * {@code crashes}
     */
    RUN_ABANDONED,
    /** A run has crashed three workers. Data: that of {@code run.abandoned} */
    RUN_PARKED,
    /** An agent's oldest ready run has waited 30 seconds. Data: that of {@code run.abandoned} */
    RUN_UNSERVED,
    /**
     * 80% of a budget is spent. Data: {@code budget}, {@code period}, {@code span}, {@code unit}, {@code limit},
     * {@code spent}
     */
    BUDGET_LOW,
    /** All of a budget is spent. Data: that of {@code budget.low} */
    BUDGET_EXHAUSTED,
    /**
     * A sum reaches 80% of a limit's {@code max}. Data: {@code limit}, {@code per}, {@code period}, {@code group},
     * {@code max}, {@code used}
     */
    LIMIT_LOW,
    /** A sum reaches a limit's {@code max}. Data: that of {@code limit.low} */
    LIMIT_EXHAUSTED;

    /** Returns the name in payloads and in {@code --type}, such as {@code tool.outcome_unknown}. Event ids depend on it. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replaceFirst("_", ".");
    }
}
