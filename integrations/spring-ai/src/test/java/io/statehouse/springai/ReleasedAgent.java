package io.statehouse.springai;

import io.statehouse.client.Approval;
import io.statehouse.client.Approvals;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Finding;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.RunPausedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.annotation.Tool;

/**
 * The agent whose runs a release records, by running this file, and which {@link ReleasedRunsTest} continues.
 *
 * <p>It stands for an application written against that release, so it uses only the public API and must keep working
 * unchanged. Each session pays one order, and both are named TOOL-STATE.
 */
final class ReleasedAgent implements AutoCloseable {
    static final String BINDING = "spring-ai";

    final List<String> payments = new ArrayList<>();

    /** The calls of the model and of {@code lookup}. */
    final List<String> calls = new ArrayList<>();

    final StatehouseClient client;
    final Recorder recorder;
    String instructions = "Be kind.";
    boolean reconciles;
    private boolean timesOut;
    private final ChatClient chat;

    ReleasedAgent(String address) {
        client = StatehouseClient.connect(
                ClientOptions.of(address).namespace(BINDING).callTimeout(Duration.ofMinutes(1)));
        recorder = Recorder.builder(client, "support")
                .guard("refund", configured(Guard.perKey(args -> args.text("order"))))
                .guard("credit", configured(Guard.perCall()))
                .build();
        chat = StatehouseRuns.install(ChatClient.builder(new Scripted()), recorder, this)
                .build();
    }

    /**
     * Records runs that are finished, await approval, have been approved, or have timed out after or before their
     * payment. The arguments are the node's address and the fixture directory.
     */
    public static void main(String[] arguments) throws IOException {
        try (var agent = new ReleasedAgent(arguments[0])) {
            agent.timesOut = true;
            for (String tool : List.of("refund", "credit")) {
                String _ = agent.say(tool + "-finished", tool + "-finished");
                for (String state : List.of("pending", "approved", "paid", "unpaid")) {
                    agent.pause(tool + "-" + state);
                }
                agent.approve(tool + "-approved");
            }
            Recording.fetch(agent.client, "refund-finished").save(Path.of(arguments[1], BINDING + ".recording.json"));
            Files.write(Path.of(arguments[1], BINDING + ".payments.txt"), agent.payments);
        }
    }

    String say(String session, String text) {
        return String.valueOf(chat.prompt(text)
                .system(instructions)
                .advisors(StatehouseRuns.session(session))
                .call()
                .content());
    }

    String resume(String session) {
        return String.valueOf(chat.prompt(recorder.lastInput(session))
                .system(instructions)
                .advisors(StatehouseRuns.resume(session))
                .call()
                .content());
    }

    void approve(String session) {
        Approvals approvals = client.agentLayer().approvals("");
        Approval request = approvals.pending().stream()
                .filter(pending -> pending.session().equals(session))
                .findAny()
                .orElseThrow();
        approvals.approve(request, "ada", "checked");
    }

    @Tool(description = "Returns the price of an order")
    int lookup(String order) {
        calls.add("lookup");
        return order.endsWith("-pending") || order.endsWith("-approved") ? 60 : 5;
    }

    @Tool(description = "Sends money back")
    String refund(String order, int amount) {
        return pay(order, amount);
    }

    @Tool(description = "Credits an account")
    String credit(String order, int amount) {
        return pay(order, amount);
    }

    @Override
    public void close() {
        recorder.close();
        client.close();
    }

    private Guard configured(Guard guard) {
        return guard.approval(args -> args.number("amount") > 50)
                .settleAfter(Duration.ofMillis(1))
                .reconcile(args -> reconciles ? find(args.text("order")) : Finding.UNKNOWN);
    }

    private Finding find(String order) {
        return payments.contains(order) ? Finding.done("found") : Finding.NOT_DONE;
    }

    private void pause(String session) {
        try {
            throw new IllegalStateException(session + " did not pause: " + say(session, session));
        } catch (RunPausedException expected) {
            // The pause is stored.
        }
    }

    private String pay(String order, int amount) {
        if (!(timesOut && order.endsWith("-unpaid"))) {
            payments.add(order);
        }
        if (timesOut && order.endsWith("paid")) {
            throw new IllegalStateException("no response from the bank");
        }
        return "sent " + amount;
    }

    /** Looks up the order, pays it and answers. Like a real model, it makes new call IDs. */
    private final class Scripted implements ChatModel {
        @Override
        public ChatOptions getOptions() {
            return ToolCallingChatOptions.builder().model("scripted").build();
        }

        @Override
        public ChatResponse call(Prompt prompt) {
            calls.add("model");
            String order = String.valueOf(prompt.getUserMessage().getText());
            List<String> results = prompt.getInstructions().stream()
                    .filter(ToolResponseMessage.class::isInstance)
                    .map(message ->
                            ((ToolResponseMessage) message).getResponses().get(0))
                    .map(response -> response.responseData().replace("\"", ""))
                    .toList();
            AssistantMessage message = switch (results.size()) {
                case 0 -> plan("lookup", "{\"order\":\"" + order + "\"}");
                case 1 ->
                    plan(order.split("-", -1)[0], "{\"order\":\"" + order + "\",\"amount\":" + results.get(0) + "}");
                default -> new AssistantMessage("Done: " + results.get(1));
            };
            return new ChatResponse(List.of(new Generation(message)));
        }

        private static AssistantMessage plan(String tool, String arguments) {
            var call = new AssistantMessage.ToolCall(UUID.randomUUID().toString(), "function", tool, arguments);
            return AssistantMessage.builder()
                    .content("")
                    .toolCalls(List.of(call))
                    .build();
        }
    }
}
