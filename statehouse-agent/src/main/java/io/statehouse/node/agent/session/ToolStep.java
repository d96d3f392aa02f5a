package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.view.StateView;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One tool call of a run, as the server's events name it.
 *
 * @param step the event key of the tool call
 * @param parent the event key of the enclosing tool call
 * @param run null if a client without runs made the call
 */
public record ToolStep(
        String step,
        String agent,
        @Nullable String parent,
        @Nullable String run,
        String callId,
        String tool) {
    private static final Pattern LATER_APPROVAL = Pattern.compile("~(\\d+)$");

    /** Returns the tool call at which a pause was made. */
    static ToolStep of(StateView view, EventKeys keys, Pauses.Open open, String tool) {
        String step = open.pause().id();
        DocumentBuilder known = Stream.of("/called", "/requested")
                .map(suffix -> RunEvents.payload(view, keys, step + suffix))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(DocumentBuilder::empty);
        String agent = Objects.requireNonNullElse(open.pause().agent(), "");
        return new ToolStep(step, agent, known.optionalText("parent"), open.run(), known.text("call_id"), tool);
    }

    String key(String suffix) {
        return step + "/" + suffix;
    }

    NewEvent decision(String suffix, String id, String status, String by, String reason) {
        return event(
                "approval_decided",
                suffix,
                DocumentBuilder.empty()
                        .with("id", id)
                        .with("status", status)
                        .with("by", by)
                        .with("reason", reason));
    }

    /** An approval that was granted can still expire or be withdrawn. That second event is named after its status. */
    String decisionSuffix(StateView view, EventKeys keys, String id, String status) {
        String first = "decided" + ordinal(id);
        DocumentBuilder recorded = RunEvents.payload(view, keys, key(first));
        return recorded == null || recorded.text("status").equals(status) ? first : status + ordinal(id);
    }

    static String ordinal(String approvalId) {
        Matcher later = LATER_APPROVAL.matcher(approvalId);
        return later.find() ? "/" + later.group(1) : "";
    }

    NewEvent event(String type, String suffix, DocumentBuilder fields) {
        DocumentBuilder payload =
                DocumentBuilder.empty().with("v", 1).with("key", key(suffix)).with("agent", agent);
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
        return new NewEvent(type, payload.toNode(), null, metadata);
    }
}
