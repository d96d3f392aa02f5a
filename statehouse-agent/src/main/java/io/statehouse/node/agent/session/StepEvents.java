package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;

/** Adds the events that the server records about one tool call of a run. */
public record StepEvents(SessionChange change, ToolStep step) {
    static final String OUTCOME_UNKNOWN = "tool_outcome_unknown";

    /** Returns the events of the tool call at which a pause was made. */
    public static StepEvents of(SessionChange change, Pauses.Open open, String tool) {
        return new StepEvents(change, ToolStep.of(change.view(), change.keys(), open, tool));
    }

    public void approvalRequested(String id) {
        add(
                "approval_requested",
                "requested" + ToolStep.ordinal(id),
                DocumentBuilder.empty().with("id", id));
    }

    /** Returns whether the session lacks the event that reports this status of an approval. */
    public boolean lacksDecision(String id, String status) {
        return !change.hasEvent(step.key(decisionSuffix(id, status)));
    }

    public void approvalDecided(String id, String status, String by, String reason) {
        String suffix = decisionSuffix(id, status);
        change.addEvent(step.key(suffix), step.decision(suffix, id, status, by, reason));
    }

    /**
     * Reports that the call waits for an unknown outcome.
     *
     * @param occurrence distinguishes this outcome from the others for which the call has waited
     */
    public void outcomeUnknown(String occurrence, String key, String error) {
        add(
                OUTCOME_UNKNOWN,
                "unknown/" + occurrence,
                DocumentBuilder.empty().with("id", key).with("error", error));
    }

    private String decisionSuffix(String id, String status) {
        return step.decisionSuffix(change.view(), change.keys(), id, status);
    }

    private void add(String type, String suffix, DocumentBuilder fields) {
        change.addEvent(step.key(suffix), step.event(type, suffix, fields));
    }
}
