package io.statehouse.springai;

import static java.util.Objects.requireNonNull;

import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunInfo.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.SystemMessage;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;

/** The kinds of settings that the shared cases name, as a Spring AI request passes them. */
final class TenantShop {
    /** A value that is not JSON. */
    record Tenant(String name) {}

    private TenantShop() {}

    static void pass(ChatClient.ChatClientRequestSpec request, Map<?, ?> settings) {
        settings.forEach((kind, given) -> {
            String value = given.toString();
            switch (kind.toString()) {
                case "context" -> request.toolContext(Map.of("tenant", value, "account", 7L));
                case "context_object" -> request.toolContext(Map.of("tenant", new Tenant(value)));
                case "model_option" ->
                    request.options(
                            ToolCallingChatOptions.builder().model(value).temperature(0.1));
                case "instructions" -> request.system(value);
                case "tool" -> request.tools(Chats.tool(value, input -> "found"));
                case "filter" -> request.advisors(advisors -> advisors.param("filter", new Tenant(value)));
                case "filter_text" -> request.advisors(advisors -> advisors.param("filter", value));
                case "hook" -> request.advisors(Chats.augmenting(any -> value));
                default -> throw new IllegalArgumentException(kind.toString());
            }
        });
    }

    /** Describes all that a model sees of a request's settings. Retrieval appends its changing text after {@code ~}. */
    static String seen(Prompt prompt) {
        var options = (ToolCallingChatOptions) requireNonNull(prompt.getOptions());
        Set<String> tools = requireNonNull(options.getToolCallbacks()).stream()
                .map(RecordedTool::name)
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> system = prompt.getInstructions().stream()
                .filter(SystemMessage.class::isInstance)
                .map(Message::getText)
                .toList();
        return List.of(
                        options.getModel(),
                        "" + options.getTemperature(),
                        tools,
                        system,
                        requireNonNull(prompt.getUserMessage().getText()).replaceAll("~\\d+", ""))
                .toString();
    }

    static void approveAll(StatehouseClient client) {
        var approvals = client.agentLayer().approvals("");
        approvals.pending().forEach(request -> approvals.approve(request, "ada", "checked"));
    }

    /** Approves all calls of a session's run until it has ended. */
    static RunInfo finish(StatehouseClient client, Recorder recorder, String session) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            approveAll(client);
                            return recorder.runs(session).get(0);
                        },
                        run -> run.status() == Status.COMPLETED || run.status() == Status.FAILED);
    }
}
