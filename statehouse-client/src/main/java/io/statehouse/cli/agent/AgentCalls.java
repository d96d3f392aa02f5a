package io.statehouse.cli.agent;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.agent.Word;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Calls methods of the agent layer for a command, keeping the server's text for {@code --json}. */
record AgentCalls(AgentClient agents) {
    static AgentCalls of(CommandContext context) {
        return new AgentCalls(context.client().agentLayer());
    }

    /** A result, or an item of one, with its JSON text as the server sent it. */
    record Response<T>(T value, String json) {}

    /** Returns the constant for the value of an option. */
    static <E extends Enum<E> & Word> E word(Class<E> type, String option, String value) {
        E constant = Word.find(type, value);
        if (constant == null) {
            List<String> words = Arrays.stream(type.getEnumConstants())
                    .map(one -> one.word())
                    .toList();
            throw new UsageError(option + " is '" + value + "'; use one of " + String.join(", ", words));
        }
        return constant;
    }

    <P extends Record, R> Response<R> read(AgentMethod<P, R> method, P params) {
        return response(method, agents.query(method.name(), AgentJson.params(params)));
    }

    /** @param transactionId empty to generate one */
    <P extends Record, R> Response<R> write(String transactionId, AgentMethod<P, R> method, P params) {
        Map<String, Object> members = AgentJson.params(params);
        return response(
                method,
                transactionId.isEmpty()
                        ? agents.execute(method.name(), members)
                        : agents.execute(transactionId, method.name(), members));
    }

    /** Reads a method whose result is a list. */
    <P extends Record, I> List<Response<I>> list(AgentMethod<P, List<I>> method, P params) {
        Response<List<I>> list = read(method, params);
        return items(method, list.json(), list.value());
    }

    /**
     * Reads all pages of a method.
     *
     * @param request returns the parameters for the page after a position
     */
    <P extends Record, R, I> List<Response<I>> allPages(
            AgentMethod<P, R> method,
            Function<String, P> request,
            Function<R, List<I>> items,
            Function<R, @Nullable String> next) {
        List<Response<I>> all = new ArrayList<>();
        String after = "";
        while (after != null) {
            Response<R> page = read(method, request.apply(after));
            all.addAll(items(method, page.json(), items.apply(page.value())));
            after = next.apply(page.value());
        }
        return all;
    }

    /** Pairs the items of a list or a page with their text. */
    static <I> List<Response<I>> items(AgentMethod<?, ?> method, String json, List<I> values) {
        List<String> texts = AgentJson.itemTexts(method, json);
        return IntStream.range(0, values.size())
                .mapToObj(index -> new Response<>(values.get(index), texts.get(index)))
                .toList();
    }

    private static <R> Response<R> response(AgentMethod<?, R> method, Json result) {
        return new Response<>(AgentJson.result(method, result.text()), result.text());
    }
}
