package io.statehouse.springai;

import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.support.ToolCallbacks;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.ToolCallbackProvider;

/** Records and guards the requests of a {@link ChatClient}. The conversation ID is the session's ID. */
public final class StatehouseRuns {
    private StatehouseRuns() {}

    /**
     * Adds tools, and the advisors that record every model call and tool call, to a chat client's defaults.
     *
     * @param builder the chat client's builder
     * @param recorder the recorder, with its guards
     * @param tools objects with {@code @Tool} methods, {@link ToolCallback}s, providers or collections of them
     * @return {@code builder}
     * @throws GuardException if a guard names none of the tools, or its tool uses Spring AI's own confirmation
     */
    public static ChatClient.Builder install(ChatClient.Builder builder, Recorder recorder, Object... tools) {
        List<ToolCallback> callbacks = callbacks(List.of(tools));
        recorder.requireTools(callbacks.stream().map(RecordedTool::name).toList());
        callbacks.forEach(tool -> RecordedTool.requireGuardable(recorder, tool));
        return builder.defaultTools(tools).defaultAdvisors(new ToolWrappingAdvisor(recorder), new RecordingAdvisor());
    }

    /**
     * {@return the advisor parameters of a request in a session}
     *
     * @param sessionId the session, which is also the chat memory's conversation
     */
    public static Consumer<ChatClient.AdvisorSpec> session(String sessionId) {
        return advisors -> advisors.param(Turn.SESSION_ID, sessionId);
    }

    /**
     * {@return the advisor parameters of a request that repeats a paused or crashed one} Send the same user message again:
     * recorded responses and results are reused, even if the turn had finished.
     *
     * @param sessionId the session
     */
    public static Consumer<ChatClient.AdvisorSpec> resume(String sessionId) {
        return session(sessionId).andThen(advisors -> advisors.param(Turn.RESUME, true));
    }

    private static List<ToolCallback> callbacks(Object tools) {
        if (tools instanceof ToolCallback callback) {
            return List.of(callback);
        }
        if (tools instanceof ToolCallbackProvider provider) {
            return List.of(provider.getToolCallbacks());
        }
        if (tools instanceof Object[] array) {
            return callbacks(List.of(array));
        }
        return tools instanceof Collection<?> several
                ? several.stream().flatMap(one -> callbacks(one).stream()).toList()
                : List.of(ToolCallbacks.from(tools));
    }
}
