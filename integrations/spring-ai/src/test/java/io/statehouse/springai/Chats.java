package io.statehouse.springai;

import io.statehouse.client.Budgets;
import io.statehouse.client.Json;
import io.statehouse.client.Spend;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Recorder;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.AdvisorChain;
import org.springframework.ai.chat.client.advisor.api.BaseAdvisor;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.definition.ToolDefinition;
import org.springframework.ai.tool.execution.ToolExecutionException;
import org.springframework.core.Ordered;

/** Sends requests in the session {@code s}, and reads what they left in the cluster. */
final class Chats {
    private Chats() {}

    static String say(ChatClient chat, String text, boolean isStreamed) {
        return answer(chat.prompt(text).advisors(StatehouseRuns.session("s")), isStreamed);
    }

    static String answer(ChatClient.ChatClientRequestSpec request, boolean isStreamed) {
        return String.valueOf(
                isStreamed
                        ? request.stream()
                                .content()
                                .collect(Collectors.joining())
                                .block()
                        : request.call().content());
    }

    /** Returns a tool that gets the text of its arguments. */
    static ToolCallback tool(String name, UnaryOperator<String> body) {
        return new ToolCallback() {
            @Override
            public ToolDefinition getToolDefinition() {
                return ToolDefinition.builder()
                        .name(name)
                        .description(name)
                        .inputSchema("{\"type\":\"object\"}")
                        .build();
            }

            @Override
            public String call(String input) {
                try {
                    return body.apply(input);
                } catch (IllegalArgumentException shownToTheModel) {
                    throw new ToolExecutionException(getToolDefinition(), shownToTheModel);
                }
            }
        };
    }

    /** Returns an advisor that adds text to the user's message, as retrieval does. */
    static BaseAdvisor augmenting(Function<ChatClientRequest, String> addition) {
        return new BaseAdvisor() {
            @Override
            public ChatClientRequest before(ChatClientRequest request, AdvisorChain chain) {
                String text = request.prompt().getUserMessage().getText() + " " + addition.apply(request);
                return request.mutate()
                        .prompt(request.prompt().augmentUserMessage(text))
                        .build();
            }

            @Override
            public ChatClientResponse after(ChatClientResponse response, AdvisorChain chain) {
                return response;
            }

            @Override
            public String getName() {
                return "augmenting";
            }

            @Override
            public int getOrder() {
                return Ordered.HIGHEST_PRECEDENCE + 100;
            }
        };
    }

    static Json events(StatehouseClient client) {
        return client.agentLayer().query("events.read", Map.of("id", "s"));
    }

    /** Returns the value at a dotted path in each event of a type. */
    static List<String> recorded(StatehouseClient client, String type, String path) {
        return MessageCodec.<Map<?, ?>>all(events(client).toMap(), "events", event -> event).stream()
                .filter(event -> type.equals(event.get("type")))
                .map(event -> String.valueOf(Accessors.read(event, path)))
                .toList();
    }

    /** Returns a recorder that reserves 0.05 USD for each call. */
    static Recorder.Builder budgeted(StatehouseClient client) {
        client.agentLayer().budgets().set("agent:support", Budgets.Period.TOTAL, Spend.NONE.money("1000000"));
        return Recorder.builder(client, "support").reserve("0.05");
    }

    /** @param state {@code spent} or {@code reserved} */
    static BigDecimal money(StatehouseClient client, String state) {
        Object budget =
                client.agentLayer().budgets().get("agent:support").toList().get(0);
        return new BigDecimal(Objects.toString(Accessors.read(budget, state + ".money"), "0"));
    }
}
