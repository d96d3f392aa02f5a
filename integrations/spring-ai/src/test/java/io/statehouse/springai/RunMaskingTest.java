package io.statehouse.springai;

import static io.statehouse.springai.Chats.answer;
import static io.statehouse.springai.Chats.events;
import static io.statehouse.springai.Chats.recorded;
import static io.statehouse.springai.Chats.say;
import static io.statehouse.springai.Chats.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.junit.StatehouseTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.MimeType;

/** Checks that masked values stay out of events, and that values which cannot be recorded do not break a run. */
@StatehouseTest
@Tag("cluster")
class RunMaskingTest {
    private static final String PIN = "{\"pin\":\"blue-heron\"}";

    private final ModelServer server = new ModelServer();
    private final ChatModel model = server.openAi();

    @AfterEach
    void stop() {
        server.close();
    }

    record Card(String pin) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void maskedFieldIsInNoCopyAndSwallowedExceptionIsRecorded(boolean isStreamed, StatehouseClient client) {
        server.script = request -> request.contains("tool_call_id")
                ? ModelServer.text(request, "Used " + PIN, ModelServer.USAGE)
                : ModelServer.calls(request, "echo", PIN, "reject", PIN);
        ChatClient chat = StatehouseRuns.install(
                        ChatClient.builder(model),
                        hidingPins(client).guard("echo", Guard.perCall()).build(),
                        tool("echo", input -> Json.of(input).text()),
                        tool("reject", input -> {
                            throw new IllegalArgumentException("bad " + input);
                        }))
                .build();
        byte[] file = PIN.getBytes(StandardCharsets.UTF_8);

        assertThat(answer(
                        chat.prompt()
                                .user(user -> user.text("go")
                                        .media(MimeType.valueOf("text/plain"), new ByteArrayResource(file)))
                                .advisors(StatehouseRuns.session("s")),
                        isStreamed))
                .isEqualTo("Used " + PIN);

        assertThat(events(client).text())
                .doesNotContain("heron", Base64.getEncoder().encodeToString(file));
        assertThat(recorded(client, "error", "payload.error"))
                .containsExactly("IllegalArgumentException: bad {\"pin\":\"[masked]\"}");
    }

    @Test
    void unusualMetadataNeitherBreaksTheRunNorLeaks(StatehouseClient client) {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        var message = AssistantMessage.builder()
                .content("hello")
                .properties(Map.of("cycle", cycle, "path", Path.of("a"), "card", new Card("blue-heron")))
                .build();
        ChatModel unusual = prompt -> new ChatResponse(List.of(new Generation(message)));

        assertThat(say(
                        StatehouseRuns.install(
                                        ChatClient.builder(unusual),
                                        hidingPins(client).build())
                                .build(),
                        "hi",
                        false))
                .isEqualTo("hello");

        assertThat(events(client).text()).contains("[not recorded: cyclic").doesNotContain("heron");
        assertThat(recorded(client, "llm_response", "payload.masked")).containsExactly("true");
    }

    @Test
    void failingMaskStopsOnlyAGuardedCallWhoseArgumentsItFailsOn(StatehouseClient client) {
        List<String> payments = new ArrayList<>();
        Recorder recorder = Recorder.builder(client, "support")
                .guard("refund", Guard.perCall())
                .mask(value -> {
                    if (value.text().contains("heron")) {
                        throw new IllegalStateException(value.text());
                    }
                    return value;
                })
                .build();
        ChatClient chat = StatehouseRuns.install(
                        ChatClient.builder(new RefundModel()), recorder, tool("refund", input -> {
                            payments.add(input);
                            return "heron";
                        }))
                .defaultSystem("heron")
                .build();

        assertThat(say(chat, "pay A 5", false)).isEqualTo("result: heron");
        assertThatThrownBy(() -> say(chat, "pay heron 5", false)).isInstanceOf(GuardException.class);

        assertThat(payments).hasSize(1);
        assertThat(events(client).text())
                .contains("[not recorded: the mask threw")
                .doesNotContain("heron");
    }

    private static Recorder.Builder hidingPins(StatehouseClient client) {
        return Recorder.builder(client, "support")
                .mask(value -> Json.parse(value.text().replaceAll("\"pin\":\"[^\"]*\"", "\"pin\":\"[masked]\"")));
    }
}
