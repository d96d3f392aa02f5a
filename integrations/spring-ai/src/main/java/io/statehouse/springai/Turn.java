package io.statehouse.springai;

import io.statehouse.client.Json;
import io.statehouse.client.runs.CallInfo;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Run;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.ToolCallback;

/** The state that the two advisors and the tool wrappers of one chat client request share. */
final class Turn {
    /** The context key of the conversation ID, which the chat memory advisors also use. */
    static final String SESSION_ID = "chat_memory_conversation_id";

    static final String RESUME = "statehouse_resume";
    static final String CONTEXT_KEY = "statehouse_turn";

    final Recorder recorder;
    final Run run;

    /** The calls of the last response that no tool has taken yet. Spring AI does not pass a tool its call's ID. */
    private final List<AssistantMessage.ToolCall> planned = new ArrayList<>();

    private Turn(Recorder recorder, Run run) {
        this.recorder = recorder;
        this.run = run;
    }

    static Turn start(Recorder recorder, ChatClientRequest request) {
        Object given = request.context().get(SESSION_ID);
        // A chat client that a tool calls is a subagent in that tool's session.
        String sessionId =
                given == null ? CallInfo.current().map(CallInfo::sessionId).orElse(null) : given.toString();
        if (sessionId == null && !recorder.guardedTools().isEmpty()) {
            throw new GuardException("the request has no conversation ID, so a retry could not be recognized;"
                    + " add .advisors(StatehouseRuns.session(id))");
        }
        String session = sessionId == null ? UUID.randomUUID().toString() : sessionId;
        return new Turn(
                recorder, request.context().containsKey(RESUME) ? recorder.resume(session) : recorder.run(session));
    }

    static Turn of(ChatClientRequest request) {
        if (request.context().get(CONTEXT_KEY) instanceof Turn turn) {
            return turn;
        }
        throw new GuardException(
                "an advisor removed " + CONTEXT_KEY + " from the request's context; it must pass the context on");
    }

    static List<ToolCallback> tools(ChatClientRequest request) {
        return request.prompt().getOptions() instanceof ToolCallingChatOptions options
                ? Objects.requireNonNullElse(options.getToolCallbacks(), List.of())
                : List.of();
    }

    static List<AssistantMessage.ToolCall> calls(@Nullable ChatResponse response) {
        return response == null
                ? List.of()
                : response.getResults().stream()
                        .flatMap(result -> result.getOutput().getToolCalls().stream())
                        .toList();
    }

    /** Notes the calls that are about to run, and refuses those that would bypass the wrappers when that is unsafe. */
    synchronized void plan(ChatClientRequest request, @Nullable ChatResponse response) {
        planned.clear();
        for (AssistantMessage.ToolCall call : calls(response)) {
            boolean isWrapped = tools(request).stream()
                    .anyMatch(tool -> tool instanceof RecordedTool
                            && RecordedTool.name(tool).equals(call.name()));
            if (!isWrapped && (run.isRerun() || recorder.guardedTools().contains(call.name()))) {
                throw new GuardException(
                        "the model called " + call.name() + ", which Statehouse cannot intercept because an"
                                + " advisor or a resolver supplies it; pass it to StatehouseRuns.install or to the request's tools()");
            }
            planned.add(call);
        }
    }

    /** Returns the ID of the planned call that a tool is running for, or an empty string if it has none. */
    synchronized String takeCallId(String tool, Json arguments) {
        for (Iterator<AssistantMessage.ToolCall> calls = planned.iterator(); calls.hasNext(); ) {
            AssistantMessage.ToolCall call = calls.next();
            if (call.name().equals(tool)
                    && RunMessages.arguments(call.arguments()).equals(arguments)) {
                calls.remove();
                return Objects.toString(call.id(), "");
            }
        }
        return "";
    }
}
