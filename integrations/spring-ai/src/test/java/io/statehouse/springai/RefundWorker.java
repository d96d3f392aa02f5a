package io.statehouse.springai;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Finding;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.tool.annotation.Tool;

/** A refund agent for {@link KilledWorkerTest}. As a process, it stops one conversation at each crash point. */
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
final class RefundWorker {
    enum Point {
        REQUEST_RECORDED,
        RESPONSE_RECORDED,
        TOOL_CLAIMED,
        TOOL_RAN,
        RESULT_STORED
    }

    private final Path folder;
    private final @Nullable Point crashPoint;
    private final ChatClient chat;

    /** Stops between the tool loop and the recorder. */
    private final class Stop implements CallAdvisor {
        @Override
        public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
            if (request.prompt().getLastUserOrToolResponseMessage() instanceof ToolResponseMessage) {
                reach(Point.RESULT_STORED);
            }
            ChatClientResponse response = chain.nextCall(request);
            if (!Turn.calls(response.chatResponse()).isEmpty()) {
                reach(Point.RESPONSE_RECORDED);
            }
            return response;
        }

        @Override
        public String getName() {
            return "stop";
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    RefundWorker(StatehouseClient client, Path folder, @Nullable Point crashPoint) {
        this.folder = folder;
        this.crashPoint = crashPoint;
        var model = new RefundModel();
        model.onCall = prompt -> {
            if (Objects.toString(prompt.getUserMessage().getText(), "").startsWith("pay")) {
                reach(Point.REQUEST_RECORDED);
            }
        };
        // Without a business key, only the reused plan prevents a second payment.
        Guard guard = Guard.perCall()
                .claim(Duration.ofSeconds(10))
                .settleAfter(Duration.ofSeconds(1))
                .reconcile(args -> Files.exists(folder.resolve("paid-" + args.text("order")))
                        ? Finding.done("\"sent\"")
                        : Finding.NOT_DONE);
        var memory = MessageWindowChatMemory.builder()
                .chatMemoryRepository(new StatehouseChatMemoryRepository(client))
                .build();
        chat = StatehouseRuns.install(
                        ChatClient.builder(model),
                        Recorder.builder(client, "support")
                                .guard("refund", guard)
                                .lease(Duration.ofSeconds(10))
                                .build(),
                        this)
                .defaultAdvisors(MessageChatMemoryAdvisor.builder(memory).build(), new Stop())
                .build();
    }

    /** Takes the folder of the payments; the environment names the cluster. */
    public static void main(String[] arguments) {
        var client = StatehouseClient.connect(ClientOptions.fromEnvironment(System.getenv()));
        for (Point point : Point.values()) {
            new Thread(() -> new RefundWorker(client, Path.of(arguments[0]), point).converse(point.name())).start();
        }
    }

    void converse(String session) {
        say(session, "hi");
        say(session, "pay " + session + " 5");
    }

    String say(String session, String text) {
        return String.valueOf(chat.prompt(text)
                .advisors(StatehouseRuns.session(session))
                .call()
                .content());
    }

    @Tool(description = "Refunds an order")
    String refund(String order, int amount) {
        reach(Point.TOOL_CLAIMED);
        append("paid-" + order, amount + "\n");
        reach(Point.TOOL_RAN);
        return "sent";
    }

    private void reach(Point point) {
        if (point == crashPoint) {
            append("reached-" + point, "");
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    private void append(String file, String text) {
        try {
            Files.writeString(folder.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
