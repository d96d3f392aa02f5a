package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the events that the server records about one tool call of a run.
 *
 * @param step the event key of the tool call
 * @param parent the event key of the enclosing tool call
 * @param run null if a client without runs made the call
 */
public record StepEvents(
        SessionChange change,
        String step,
        String agent,
        @Nullable String parent,
        @Nullable String run,
        String callId,
        String tool) {
    private static final Pattern LATER_APPROVAL = Pattern.compile("~(\\d+)$");

    /** Returns the events of the tool call at which a pause was made. */
    public static StepEvents of(SessionChange change, Pauses.Open open, String tool) {
        String step = open.pause().id();
        DocumentBuilder known = Stream.of("/called", "/requested")
                .map(suffix -> RunEvents.payload(change.view(), change.keys(), step + suffix))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(DocumentBuilder::empty);
        String agent = Objects.requireNonNullElse(open.pause().agent(), "");
        return new StepEvents(
                change, step, agent, known.optionalText("parent"), open.run(), known.text("call_id"), tool);
    }

    public void approvalRequested(String id) {
        add(
                "approval_requested",
                "requested" + ordinal(id),
                DocumentBuilder.empty().with("id", id));
    }

    /** Returns whether the session lacks the event that reports this status of an approval. */
    public boolean lacksDecision(String id, String status) {
        return !change.hasEvent(step + "/" + decisionSuffix(id, status));
    }

    public void approvalDecided(String id, String status, String by, String reason) {
        add(
                "approval_decided",
                decisionSuffix(id, status),
                DocumentBuilder.empty()
                        .with("id", id)
                        .with("status", status)
                        .with("by", by)
                        .with("reason", reason));
    }

    /**
     * Reports that the call waits for an unknown outcome.
     *
     * @param occurrence distinguishes this outcome from the others for which the call has waited
     */
    public void outcomeUnknown(String occurrence, String key, String error) {
        add(
                "tool_outcome_unknown",
                "unknown/" + occurrence,
                DocumentBuilder.empty().with("id", key).with("error", error));
    }

    /** An approval that was granted can still expire or be withdrawn. That second event is named after its status. */
    private String decisionSuffix(String id, String status) {
        String first = "decided" + ordinal(id);
        DocumentBuilder recorded = RunEvents.payload(change.view(), change.keys(), step + "/" + first);
        return recorded == null || recorded.text("status").equals(status) ? first : status + ordinal(id);
    }

    private static String ordinal(String approvalId) {
        Matcher later = LATER_APPROVAL.matcher(approvalId);
        return later.find() ? "/" + later.group(1) : "";
    }

    private void add(String type, String suffix, DocumentBuilder fields) {
        String key = step + "/" + suffix;
        DocumentBuilder payload =
                DocumentBuilder.empty().with("v", 1).with("key", key).with("agent", agent);
        if (parent != null) {
            payload.with("parent", parent);
        }
        if (run != null) {
            payload.with("run", run);
        }
        payload.with("call_id", callId);
        fields.toNode().members().forEach(payload::with);
        DocumentBuilder metadata = DocumentBuilder.empty();
        if (!tool.isEmpty()) {
            metadata.with("tool_name", tool);
        }
        change.addEvent(key, new NewEvent(type, payload.toNode(), null, metadata));
    }
}
