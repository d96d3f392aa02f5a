package io.statehouse.springai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.statehouse.client.Budgets;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.LabelErasure;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.Spend;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.TextMatch;
import io.statehouse.client.runs.DivergedError;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.Rerun;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientAttributes;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.tool.annotation.Tool;

@StatehouseTest
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
class StatehouseRunsTest {
    private final RefundModel model = new RefundModel();

    static final class CardDeclined extends RuntimeException {
        CardDeclined() {
            super("declined");
        }
    }

    static final class Shop {
        final List<String> payments = new CopyOnWriteArrayList<>();
        private final StatehouseClient client;

        Shop(StatehouseClient client) {
            this.client = client;
        }

        @Tool(description = "Refunds an order")
        String refund(String order, int amount) {
            if (order.equals("declined")) {
                throw new CardDeclined();
            }
            payments.add(order);
            if (order.equals("slow")) {
                throw new IllegalStateException("timeout");
            }
            return order.equals("large") ? "x".repeat(1_200_000) : "sent";
        }

        @Tool(description = "Returns the price of an order")
        long price(String order) {
            long price = client.get("prices", order).require().longValue();
            client.commit(Commit.builder()
                    .add(StateKey.of("prices", "lookups"), Json.of(1))
                    .build());
            return price;
        }
    }

    static final class Confirmed {
        @Tool(description = "Refunds an order", requiresConfirmation = true)
        String refund(String order) {
            return order;
        }
    }

    static final class Ticker {
        private int price;

        @Tool(description = "Returns the price of an order", returnDirect = true)
        int price(String order) {
            return ++price;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void approvedRefundIsPaidOnceAndCharged(boolean isStreamed, StatehouseClient client) {
        var shop = new Shop(client);
        client.agentLayer().budgets().set("agent:support", Budgets.Period.TOTAL, Spend.NONE.money("0.07"));
        // shown in the manual
        Recorder recorder = Recorder.builder(client, "support")
                .guard("refund", Guard.perKey(args -> args.text("order")).approval(args -> args.number("amount") > 50))
                .prices((name, usage) -> BigDecimal.valueOf(usage.input() * 50 + usage.output() * 500, 6))
                .reserve("0.05")
                .build();
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, shop)
                .build();
        // to here

        var pause = catchThrowableOfType(
                RunPausedException.class, () -> say(chat, "pay A 80", StatehouseRuns.session("s"), isStreamed));
        assertThat(recorder.ready()).isEmpty();
        assertThat(shop.payments).isEmpty();
        var approvals = client.agentLayer().approvals("ada");
        var _ = approvals.approve(approvals.get(pause.id()), "ada", "checked");
        assertThat(recorder.ready()).containsExactly("s");

        assertThat(say(chat, recorder.lastInput("s"), StatehouseRuns.resume("s"), isStreamed))
                .isEqualTo("result: \"sent\"");
        assertThat(say(chat, "pay A 80", StatehouseRuns.resume("s"), isStreamed))
                .isEqualTo("result: \"sent\"");

        assertThat(shop.payments).containsExactly("A");
        assertThat(model.calls).hasValue(2);
        assertThat(types(client, "s"))
                .containsExactly(
                        "user_message",
                        "llm_request",
                        "llm_response",
                        "tool_called",
                        "approval_requested",
                        "approval_decided",
                        "tool_result",
                        "llm_request",
                        "llm_response");
        assertThat(say(chat, "hi", StatehouseRuns.session("s"), isStreamed)).isEqualTo("hello");
        assertThatThrownBy(() -> say(chat, "hi again", StatehouseRuns.session("s"), isStreamed))
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(RefusalCode.QUOTA_EXCEEDED));
        assertThat(model.calls).hasValue(3);
    }

    @Test
    @Tag("cluster")
    void retryAfterTheMemoryWindowMovedReusesThePlan(StatehouseClient client) {
        var shop = new Shop(client);
        var memory = MessageWindowChatMemory.builder().maxMessages(4).build();
        ChatClient chat = chat(client, Guard.perCall(), shop)
                .defaultAdvisors(MessageChatMemoryAdvisor.builder(memory).build())
                .build();
        say(chat, "one");
        say(chat, "two");

        var pause = catchThrowableOfType(RunPausedException.class, () -> say(chat, "pay slow 5"));
        assertThat(pause.kind()).isEqualTo(RunPausedException.Kind.OUTCOME_UNKNOWN);
        assertThatThrownBy(() -> say(chat, "pay slow 5")).isInstanceOf(RunPausedException.class);
        client.agentLayer().tools("ada").reconcile(pause.id(), Json.of("found"));

        assertThat(say(chat, "pay slow 5")).isEqualTo("result: found");
        assertThat(shop.payments).containsExactly("slow");
        assertThat(types(client, "s")).filteredOn("user_message"::equals).hasSize(3);
    }

    @Test
    void forgottenConversationLeavesNoMessageOrRun(StatehouseClient client) {
        var repository = new StatehouseChatMemoryRepository(client);
        var memory = MessageWindowChatMemory.builder()
                .chatMemoryRepository(repository)
                .build();
        ChatClient chat = chat(client, Guard.perCall(), new Shop(client))
                .defaultAdvisors(MessageChatMemoryAdvisor.builder(memory).build())
                .build();
        say(chat, "pay erased-order 5");
        assertThat(find(client, "erased-order")).extracting(TextMatch::agentId).contains("s", "@events:s");

        assertThat(repository.forget("s", "test").finished()).isTrue();

        assertThat(find(client, "erased-order")).isEmpty();
        say(chat, "again");
        assertThat(repository.findByConversationId("s")).hasSize(2);
        assertThat(types(client, "s")).containsExactly("user_message", "llm_request", "llm_response");
    }

    @Test
    void forgottenUserLeavesNoConversation(StatehouseClient client) {
        var repository = new StatehouseChatMemoryRepository(client);
        for (String name : List.of("erased", "kept")) {
            client.agentLayer()
                    .execute(
                            "events.record",
                            Map.of(
                                    "session_id",
                                    name + "-id",
                                    "create",
                                    Map.of("labels", Map.of("user", name + "-user"))));
            repository.saveAll(name + "-id", List.of(new UserMessage(name + "-text")));
        }

        assertThat(repository
                        .forgetUser("erased-user", "test", LabelErasure.Shared.REFUSE)
                        .sessions())
                .hasSize(1);

        assertThat(find(client, "erased-")).isEmpty();
        assertThat(find(client, "kept-text")).isNotEmpty();
    }

    private static List<TextMatch> find(StatehouseClient client, String text) {
        List<TextMatch> found = new ArrayList<>();
        client.erasures().find(text, found::add, (timeline, commit, last) -> {});
        return found;
    }

    @Test
    void turnThatEndsInAToolIsNotReused(StatehouseClient client) {
        Recorder recorder = Recorder.builder(client, "support").build();
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, new Ticker())
                .build();

        assertThat(List.of(say(chat, "price A"), say(chat, "price A"))).containsExactly("1", "2");
    }

    @Test
    void invalidArgumentsAndSafeErrorsReachTheModel(StatehouseClient client) {
        var shop = new Shop(client);
        ChatClient chat = chat(client, Guard.perCall().safeError(CardDeclined.class), shop)
                .build();

        assertThat(say(chat, "pay A \"500\"")).contains("invalid arguments: $.amount must be of type integer");
        assertThat(client.agentLayer().tools("ada").list("all")).isEmpty();
        assertThat(say(chat, "pay declined 5")).isEqualTo("result: CardDeclined: declined");
        assertThat(shop.payments).isEmpty();
    }

    @Test
    @Tag("cluster")
    void largeResultIsRecordedAndReused(StatehouseClient client) {
        var shop = new Shop(client);
        ChatClient chat =
                chat(client, Guard.perKey(args -> args.text("order")), shop).build();

        assertThat(say(chat, "pay large 5").length()).isEqualTo(1_200_010);
        assertThat(say(chat, "pay large 5", StatehouseRuns.session("t"), false).length())
                .isEqualTo(1_200_010);

        assertThat(shop.payments).hasSize(1);
        assertThat(types(client, "t")).hasSize(7).doesNotContain("gap");
    }

    @Test
    void guardThatCannotApplyIsRefused(StatehouseClient client) {
        var shop = new Shop(client);
        Recorder misspelled = Recorder.builder(client, "support")
                .guard("refnud", Guard.perCall())
                .build();
        ChatClient chat = chat(client, Guard.perCall(), shop).build();
        Consumer<ChatClient.AdvisorSpec> ownLoop =
                advisors -> advisors.param(ChatClientAttributes.TOOL_CALLING_ADVISOR_AUTO_REGISTER.getKey(), false);

        assertThatThrownBy(() -> StatehouseRuns.install(ChatClient.builder(model), misspelled, shop))
                .hasMessageContainingAll("refnud", "[price, refund]");
        assertThatThrownBy(() -> chat(client, Guard.perCall(), new Confirmed())).hasMessageContaining("confirmation");
        assertThatThrownBy(() -> chat.prompt("pay A 5").call().content()).hasMessageContaining("conversation ID");
        assertThatThrownBy(
                        () -> say(chat, "pay A 5", StatehouseRuns.session("s").andThen(ownLoop), false))
                .hasMessageContaining("tool loop");
        assertThat(model.calls).hasValue(0);
    }

    @Test
    void explainLinksACallAndTheValuesBehindIt(StatehouseClient client) {
        client.put("prices", "A", Json.of(5));
        client.put("notes", "ada", Json.of("vip"));
        Recorder recorder = Recorder.builder(client, "support").build();
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, new Shop(client))
                .build();
        assertThat(recorder.reading("s", () -> client.scan("notes", "").toList()))
                .hasSize(1);
        say(chat, "price A");
        say(chat, "pay A 5");
        client.put("prices", "A", Json.of(6));
        Map<?, ?> called = (Map<?, ?>) events(client, "s").get(10).get("payload");

        assertThat(recorder.explain(
                        "s", String.valueOf(Objects.requireNonNull(called).get("call_id"))))
                .extracting(source -> source.key().key() + "=" + source.value() + " by " + source.tool())
                .containsExactly("A=5 by price", "ada=\"vip\" by ");
        assertThat(recorder.affected(StateKey.of("prices", "A"), 1)).containsExactly("s");
        assertThat(recorder.affected(StateKey.of("prices", "A"), 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rerunHasNoSideEffectsAndNamesTheFirstDifference(
            boolean isStreamed, StatehouseClient client, @TempDir Path folder) throws IOException {
        var shop = new Shop(client);
        ChatClient chat =
                chat(client, Guard.perCall(), shop).defaultSystem("Be kind.").build();
        client.put("prices", "A", Json.of(5));
        for (String text : List.of("price A", "pay A 5", "price missing")) {
            say(chat, text, StatehouseRuns.session("s"), isStreamed);
        }
        client.put("prices", "A", Json.of(6));
        Recording recording = Recording.fetch(client, "s");
        recording.save(folder.resolve("s.json"));
        int calls = model.calls.get();

        recording.rerun().run(script(chat, isStreamed));
        recording.rerun().live("price", "refund").run(script(chat, isStreamed));
        Recording.load(folder.resolve("s.json")).rerun().live("price").run(script(chat, isStreamed));

        ChatClient rude = chat.mutate().defaultSystem("Be rude.").build();
        assertThatThrownBy(() -> recording.rerun().run(script(rude, isStreamed)))
                .isInstanceOf(DivergedError.class)
                .hasMessage(
                        "event 2: the model request differs at $.system_instructions\n- \"Be kind.\"\n+ \"Be rude.\"");
        ChatClient toolless = StatehouseRuns.install(
                        ChatClient.builder(model),
                        Recorder.builder(client, "support").build())
                .defaultSystem("Be kind.")
                .build();
        assertThatThrownBy(() -> recording.rerun().run(script(toolless, isStreamed)))
                .hasMessageContaining("$.tool_definitions[0]");
        assertThatThrownBy(
                        () -> recording.rerun().live("price").withCurrentState().run(script(chat, isStreamed)))
                .hasMessageContaining("the result of price differs at $\n- \"5\"\n+ \"6\"");
        assertThatThrownBy(() -> recording.rerun().run(script -> say(chat, "price A")))
                .hasMessageContaining("the run ended before");
        assertThat(model.calls).hasValue(calls);
        assertThat(shop.payments).hasSize(1);
        assertThat(client.get("prices", "lookups").value()).isEqualTo(Json.of(1));
        assertThat(client.timelines().list())
                .noneMatch(timeline -> timeline.name().startsWith("rerun"));
    }

    @Test
    void manualShowsWhatIsRun() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/statehouse/springai/StatehouseRunsTest.java"));
        String shown = source.split("// (shown in the manual|to here)", -1)[1];

        assertThat(Files.readString(Path.of("../../docs/frameworks/spring-ai.md")))
                .containsIgnoringWhitespaces(shown);
    }

    private ChatClient.Builder chat(StatehouseClient client, Guard guard, Object tools) {
        return StatehouseRuns.install(
                ChatClient.builder(model),
                Recorder.builder(client, "support").guard("refund", guard).build(),
                tools);
    }

    private static Consumer<Rerun.Script> script(ChatClient chat, boolean isStreamed) {
        return script -> script.inputs()
                .forEach(text -> say(chat, text, StatehouseRuns.session(script.sessionId()), isStreamed));
    }

    private static String say(ChatClient chat, String text) {
        return say(chat, text, StatehouseRuns.session("s"), false);
    }

    private static String say(
            ChatClient chat, String text, Consumer<ChatClient.AdvisorSpec> session, boolean isStreamed) {
        var request = chat.prompt(text).advisors(session);
        return String.valueOf(
                isStreamed
                        ? request.stream()
                                .content()
                                .collect(Collectors.joining())
                                .block()
                        : request.call().content());
    }

    private static List<Map<?, ?>> events(StatehouseClient client, String session) {
        Json page = client.agentLayer().query("events.read", Map.of("id", session));
        return MessageCodec.all(page.toMap(), "events", event -> event);
    }

    static List<String> types(StatehouseClient client, String session) {
        return events(client, session).stream()
                .map(event -> String.valueOf(event.get("type")))
                .toList();
    }
}
