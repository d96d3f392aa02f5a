package io.statehouse.springai;

import io.statehouse.client.Json;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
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
     * @throws GuardException if a guard names none of the tools, or its tool has Spring AI's confirmation or a retry annotation,
     *     or if an object with a {@code @Guarded} method is not a bean's proxy
     */
    public static ChatClient.Builder install(ChatClient.Builder builder, Recorder recorder, Object... tools) {
        List<ToolCallback> callbacks = callbacks(List.of(tools));
        List<String> names = callbacks.stream().map(RecordedTool::name).toList();
        recorder.requireTools(names);
        callbacks.forEach(tool -> GuardableTools.require(recorder.guardedTools(), tool));
        return builder.defaultTools(tools)
                .defaultAdvisors(
                        new ToolWrappingAdvisor(new Installation(recorder, builder, names)),
                        new RecordingAdvisor(false));
    }

    /**
     * {@return a worker that continues the agent's unfinished runs} Declare it as a bean, or call {@link ChatWorker#start}.
     *
     * @param chat a chat client from {@link #install}
     * @param recorder its recorder
     */
    public static ChatWorker serve(ChatClient chat, Recorder recorder) {
        return new ChatWorker(chat, recorder);
    }

    /**
     * Makes a chat client without a recorder part of the run whose tool or advisor calls it: its requests are then recorded,
     * charged and guarded. Requests outside recorded runs are unchanged. The auto-configured
     * {@link ChatClient.Builder} does this already.
     *
     * @param builder the chat client's builder
     * @return {@code builder}
     */
    public static ChatClient.Builder inheritGuards(ChatClient.Builder builder) {
        return builder.defaultAdvisors(new ToolWrappingAdvisor(null), new RecordingAdvisor(true));
    }

    /**
     * {@return a model for tools and advisors to call directly} Its calls inside a recorded run are recorded and charged, and
     * others are unchanged.
     *
     * @param model the model
     */
    public static ChatModel recorded(ChatModel model) {
        return new RecordedModel(model);
    }

    /**
     * Makes an advisor's model calls part of its request's run, on any thread. An advisor needs this only on its own threads,
     * and in a stream after the first model request.
     *
     * @param <T> the type of the result
     * @param context the context of the advisor's request or response
     * @param body calls a client from {@link #inheritGuards} or a model from {@link #recorded}
     * @return the result of {@code body}
     */
    public static <T> T within(Map<String, ?> context, Supplier<T> body) {
        return context.get(Turn.CONTEXT_KEY) instanceof Turn turn ? CurrentRequest.within(turn, body) : body.get();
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

    /**
     * {@return the advisor parameters that label a request's run} The labels are added to the recorder's. They select
     * budgets, appear on approvals and are not masked. A resumed run gets its labels back.
     *
     * @param labels the labels; {@code user} names the owner of the run's results
     */
    public static Consumer<ChatClient.AdvisorSpec> labels(Map<String, String> labels) {
        var copy = new Turn.Labels(Map.copyOf(labels));
        return advisors -> advisors.param(Turn.LABELS, copy);
    }

    /**
     * {@return the advisor parameters that name a request's run} A request with the ID of an earlier run of the session
     * continues that run, or repeats its answer. With another user message, it is refused with the reason {@code other_input}.
     *
     * @param id an idempotency key, such as the ID of an HTTP request or a task
     */
    public static Consumer<ChatClient.AdvisorSpec> runId(String id) {
        return advisors -> advisors.param(Turn.RUN_ID, id);
    }

    /**
     * {@return the advisor parameters that name a chat client} Pass them to {@code defaultAdvisors}. Its runs are then
     * continued only by the workers of a chat client with the same name.
     *
     * @param name a name that stays the same across deployments
     */
    public static Consumer<ChatClient.AdvisorSpec> entry(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the chat client's name is empty");
        }
        return advisors -> advisors.param(Turn.ENTRY, name);
    }

    /**
     * {@return the advisor parameters that store a context with a request's run} Tools read it from
     * {@link io.statehouse.client.runs.RunInfo#current}, also after another process has resumed the run.
     *
     * @param context at most 64 KiB; no credentials
     */
    public static Consumer<ChatClient.AdvisorSpec> context(Json context) {
        return advisors -> advisors.param(Turn.CONTEXT, context);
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
        if (tools instanceof Collection<?> several) {
            return several.stream().flatMap(one -> callbacks(one).stream()).toList();
        }
        GuardableTools.requireProxy(tools);
        return List.of(ToolCallbacks.from(tools));
    }
}
