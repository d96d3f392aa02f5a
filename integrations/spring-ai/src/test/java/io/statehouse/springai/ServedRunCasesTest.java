package io.statehouse.springai;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunInfo.Status;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ToolContext;
import org.springframework.ai.openai.OpenAiChatOptions;
import org.springframework.ai.tool.annotation.Tool;

/** A served run has all that its request had, or fails before any effect. */
@StatehouseTest
@Tag("cluster")
@Timeout(120)
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
class ServedRunCasesTest {
    private static final Set<String> ABSENT =
            Set.of("model object", "previous response", "input guardrail", "handoff hook");

    private final RefundModel model = new RefundModel();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final AtomicInteger documents = new AtomicInteger();

    final class Refunds {
        @Tool(description = "Refunds an order")
        String refund(String order, int amount, ToolContext context) {
            var values = new TreeMap<>(context.getContext());
            values.replaceAll(
                    (name, value) -> name.equals("pool") ? "" : value.getClass().getSimpleName() + value);
            seen.add("refund " + values);
            return "sent";
        }
    }

    static Stream<Map<?, ?>> cases() throws IOException {
        var table = Json.parse(Files.readString(Path.of("../../clients/served-cases.json")))
                .toMap();
        return MessageCodec.<Map<?, ?>>all(table, "requests", one -> one).stream()
                .filter(one -> !ABSENT.contains(MessageCodec.text(one, "name")));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void sharedCase(Map<?, ?> given, StatehouseClient client) {
        var settings = (Map<?, ?>) requireNonNull(given.get("request"));
        model.onCall = prompt -> seen.add(TenantShop.seen(prompt));
        send(chat(Recorder.builder(client, "control").build(), "").build(), "control", settings);
        List<String> expected = List.copyOf(seen);
        seen.clear();
        ChatClient chat = chat(recorder(client), "").build();
        assertThatThrownBy(() -> send(chat, "s", settings)).isInstanceOf(RunPausedException.class);
        documents.addAndGet(given.containsKey("between") ? 1 : 0);
        String change = String.valueOf(given.get("worker"));

        if ("not_taken".equals(given.get("expect"))) {
            assertOnlyOwnRunIsTaken(client, chat(recorder(client), change).build());
            return;
        }
        RunInfo run = serve(client, change, given.get("prepare") instanceof Map<?, ?> prepared ? prepared : Map.of());

        if ("fails".equals(given.get("expect"))) {
            assertThat(run.error()).startsWith("RunNotRestorableException");
            assertThat(seen).isEqualTo(expected.subList(0, 1));
            recorder(client).retry("s", run.id());
            run = serve(client, "", settings);
        }
        assertThat(run.status()).as(run.error()).isEqualTo(Status.COMPLETED);
        assertThat(seen).isEqualTo(expected);
    }

    @Test
    void clientsWithOtherToolsKeepTheirRunsApart(StatehouseClient client) {
        Recorder recorder = recorder(client);
        ChatClient customer = StatehouseRuns.install(
                        ChatClient.builder(model), recorder, Chats.tool("refund", input -> "sent"))
                .build();
        ChatClient staff = StatehouseRuns.install(
                        ChatClient.builder(model),
                        recorder,
                        Chats.tool("refund", input -> "sent"),
                        Chats.tool("list", input -> "all"))
                .build();
        assertThatThrownBy(() -> send(customer, "s", Map.of())).isInstanceOf(RunPausedException.class);

        assertOnlyOwnRunIsTaken(client, staff);

        try (ChatWorker worker = StatehouseRuns.serve(customer, recorder)) {
            worker.start();
            assertThat(TenantShop.finish(client, recorder, "s").status()).isEqualTo(Status.COMPLETED);
        }
    }

    @Test
    void workerWithFurtherDefaultsDoesNotAddThem(StatehouseClient client) {
        model.onCall = prompt -> seen.add(TenantShop.seen(prompt));
        assertThatThrownBy(() -> send(chat(recorder(client), "").build(), "s", Map.of()))
                .isInstanceOf(RunPausedException.class);
        Recorder recorder = recorder(client);
        ChatClient staff = chat(recorder, "")
                .defaultSystem("You serve staff.")
                .defaultTools(Chats.tool("list", input -> "all"))
                .build();

        try (ChatWorker worker = StatehouseRuns.serve(staff, recorder)) {
            worker.start();
            TenantShop.finish(client, recorder, "s");
        }

        assertThat(seen.get(2)).isEqualTo(seen.get(0));
    }

    @Test
    void providersOwnOptionIsRequiredAndNotStored(StatehouseClient client) {
        try (var server = new ModelServer()) {
            server.script = request -> request.contains("tool_call_id")
                    ? ModelServer.text(request, "done", ModelServer.USAGE)
                    : ModelServer.calls(request, "refund", "{}");
            ChatModel openAi = server.openAi();
            Recorder recorder = recorder(client);
            ChatClient chat = StatehouseRuns.install(
                            ChatClient.builder(openAi), recorder, Chats.tool("refund", input -> "sent"))
                    .defaultOptions(OpenAiChatOptions.builder().seed(3))
                    .build();
            assertThatThrownBy(() -> send(chat, "plain", Map.of())).isInstanceOf(RunPausedException.class);
            var request = chat.prompt("pay")
                    .options(OpenAiChatOptions.builder().model("private").user("ada-7"))
                    .advisors(StatehouseRuns.session("s"));
            assertThatThrownBy(() -> request.call().content()).isInstanceOf(RunPausedException.class);

            try (ChatWorker worker = StatehouseRuns.serve(chat, recorder)) {
                worker.start();
                assertThat(TenantShop.finish(client, recorder, "plain").status())
                        .isEqualTo(Status.COMPLETED);
                RunInfo run = TenantShop.finish(client, recorder, "s");
                assertThat(run.error()).contains("began with options.user, which");
                worker.onRequest((served, again) ->
                        again.options(OpenAiChatOptions.builder().user("ada-7")));
                recorder.retry("s", run.id());
                assertThat(TenantShop.finish(client, recorder, "s").status()).isEqualTo(Status.COMPLETED);
            }
            assertThat(server.requests.get(3)).contains("private", "ada-7").doesNotContain("seed");
        }
    }

    /** The worker finishes a later run of its own, so it has been offered all that it would take. */
    private void assertOnlyOwnRunIsTaken(StatehouseClient client, ChatClient other) {
        Recorder recorder = RequestDefaults.of(other.prompt()).request().getAdvisors().stream()
                .flatMap(one -> one instanceof ToolWrappingAdvisor own
                        ? Stream.of(requireNonNull(own.installation).recorder)
                        : Stream.empty())
                .findFirst()
                .orElseThrow();
        TenantShop.approveAll(client);
        assertThatThrownBy(() -> other.prompt("pay B 80")
                        .advisors(StatehouseRuns.session("own"))
                        .call()
                        .content())
                .isInstanceOf(RunPausedException.class);
        try (ChatWorker worker = StatehouseRuns.serve(other, recorder)) {
            worker.start();
            assertThat(TenantShop.finish(client, recorder, "own").status()).isEqualTo(Status.COMPLETED);
        }
        assertThat(recorder.runs("s"))
                .extracting(RunInfo::status, RunInfo::attempt)
                .containsExactly(org.assertj.core.api.Assertions.tuple(Status.READY, 1L));
    }

    private RunInfo serve(StatehouseClient client, String change, Map<?, ?> prepared) {
        Recorder recorder = recorder(client);
        try (ChatWorker worker = StatehouseRuns.serve(chat(recorder, change).build(), recorder)) {
            worker.onRequest((run, request) -> TenantShop.pass(request, prepared))
                    .start();
            return TenantShop.finish(client, recorder, "s");
        }
    }

    private static Recorder recorder(StatehouseClient client) {
        return Recorder.builder(client, "support")
                .guard("refund", Guard.perCall().approval(arguments -> true))
                .build();
    }

    private ChatClient.Builder chat(Recorder recorder, String change) {
        var builder = StatehouseRuns.install(ChatClient.builder(model), recorder, new Refunds())
                .defaultSystem("You serve one customer.")
                .defaultToolContext(Map.of("tenant", "main", "pool", new Object()))
                .defaultAdvisors(Chats.augmenting(request -> request.context().get("filter") + "~" + documents));
        if (!change.equals("no_checkpointer")) {
            builder.defaultAdvisors(MessageChatMemoryAdvisor.builder(
                            MessageWindowChatMemory.builder().build())
                    .build());
        }
        return change.equals("other_entry") ? builder.defaultAdvisors(StatehouseRuns.entry("staff")) : builder;
    }

    private static void send(ChatClient chat, String session, Map<?, ?> settings) {
        var request = chat.prompt("pay A 80").advisors(StatehouseRuns.session(session));
        TenantShop.pass(request, settings);
        request.call().content();
    }
}
