package io.statehouse.springai;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.ai.chat.messages.AbstractMessage;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.messages.part.OpaquePayload;
import org.springframework.ai.chat.messages.part.ReasoningPart;
import org.springframework.ai.chat.messages.part.TextPart;
import org.springframework.ai.chat.messages.part.ToolCallPart;
import org.springframework.ai.chat.messages.part.ToolResultPart;
import org.springframework.ai.chat.messages.part.UnknownPart;

class PartsCodecTest {
    private static final OpaquePayload SIGNATURE = new OpaquePayload("provider", "signature", "c2ln");

    @Test
    void assistantPartsKeepTheirOrderAndSignatures() {
        assertRoundTrip(AssistantMessage.builder()
                .part(new ReasoningPart("checking", "short", SIGNATURE, Map.of("b", "2", "a", "1")))
                .part(new ToolCallPart(
                        new AssistantMessage.ToolCall("c1", "function", "look", "{}"), SIGNATURE, Map.of()))
                .part(TextPart.of("after the call"))
                .part(new UnknownPart("provider", "citation", "{\"page\":3}", null, Map.of()))
                .build());
    }

    @Test
    void userTextsStaySeparate() {
        assertRoundTrip(UserMessage.builder()
                .part(TextPart.of("one"))
                .part(TextPart.of("two"))
                .build());
    }

    @Test
    void toolErrorStaysAnError() {
        assertRoundTrip(ToolResponseMessage.builder()
                .result(new ToolResultPart("c1", "look", List.of(TextPart.of("timeout")), true, null, Map.of()))
                .build());
    }

    @Test
    void plainMessageKeepsTheReleasedFormat() {
        assertThat(MessageCodec.encode(new UserMessage("hello")).text())
                .isEqualTo("{\"type\":\"user\",\"text\":\"hello\"}");
    }

    private static void assertRoundTrip(AbstractMessage message) {
        Json stored = MessageCodec.encode(message);
        var read = (AbstractMessage) MessageCodec.decode(stored);

        assertThat(read.getParts()).isEqualTo(message.getParts());
        assertThat(MessageCodec.encode(read)).isEqualTo(stored);
    }
}
