package io.statehouse.node.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.AgentNode;
import io.statehouse.node.agent.Rpc;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Params;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever is said of an event is kept, and its tokens are counted however they are called. */
class EventMetadataTest {
    @RegisterExtension
    static final AgentNode NODE = new AgentNode();

    private Rpc rpc;

    @BeforeEach
    void begin() {
        rpc = NODE.rpc();
        rpc.call("events.create_session", "{\"id\":\"s\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {"prompt_tokens":10,"completion_tokens":2}                 | {"tokens_in":10,"tokens_out":2}
            {"input_tokens":10,"output_tokens":2,"cached_tokens":4}    | {"tokens_in":10,"tokens_out":2,"extra":{"cached_tokens":"4"}}
            {"tokens_in":10,"total_tokens":12}                         | {"tokens_in":10,"tokens_out":2,"extra":{"total_tokens":"12"}}
            {"inputTokens":10,"totalTokens":12}                        | {"tokens_in":10,"tokens_out":2,"extra":{"totalTokens":"12"}}
            {"promptTokenCount":10,"candidatesTokenCount":2}           | {"tokens_in":10,"tokens_out":2}
            {"prompt_token_count":10,"total_token_count":12}           | {"tokens_in":10,"tokens_out":2,"extra":{"total_token_count":"12"}}
            {"gen_ai.usage.input_tokens":10,"tokensOut":2}             | {"tokens_in":10,"tokens_out":2}
            {"total_tokens":12}                                        | {"extra":{"total_tokens":"12"}}
            {"tokens_in":10,"prompt_tokens":11}                        | {"tokens_in":10,"extra":{"prompt_tokens":"11"}}
            {"prompt_tokens":100,"input_tokens":80}                    | {"tokens_in":100,"extra":{"input_tokens":"80"}}
            {"prompt_tokens":"ten","run":{"n":[1]},"extra":{"a":"b"}}  | {"extra":{"a":"b","prompt_tokens":"ten","run":"{\\"n\\":[1]}"}}
            {"model":"m","temperature":0.5,"seed":null}                | {"model":"m","extra":{"temperature":"0.5"}}
            """)
    void nothingOfItIsLost(String given, String kept) {
        var event = rpc.call(
                "events.append", "{\"session_id\":\"s\",\"type\":\"llm_response\",\"metadata\":" + given + "}");

        assertThat(JsonWriter.text(Objects.requireNonNull(Rpc.member(event, "metadata"))))
                .isEqualTo(kept);
    }

    /** A repetition may come to a member of the release before. */
    @Test
    void whileTheClusterIsUpgradedItIsKeptAsBefore() {
        String given = "{\"tokens_out\":2,\"prompt_tokens\":10,\"total_tokens\":12,\"extra\":{\"a\":\"b\"}}";
        Params params =
                Params.of(DocumentBuilder.node(JsonBytes.ofTrusted(given.getBytes(StandardCharsets.UTF_8))), List.of());

        assertThat(JsonWriter.text(
                        EventMetadata.of(params, EventMetadata.KEPT_WHOLE - 1).toNode()))
                .isEqualTo("{\"tokens_out\":2,\"extra\":{\"a\":\"b\"}}");
    }

    @Test
    void whatIsSaidTwiceIsSaidOnce() {
        String twice = "{\"run\":\"1\",\"extra\":{\"run\":\"2\"}}";

        assertThat(rpc.error("events.append", "{\"session_id\":\"s\",\"type\":\"error\",\"metadata\":" + twice + "}"))
                .startsWith("-32602")
                .contains("metadata.run: also given in extra");
    }

    @Test
    void aNativeMethodNamesWhatItDoesNotKnowAndAPublishedOnePassesOverIt() {
        assertThat(rpc.error("events.append", "{\"sessionId\":\"s\",\"type\":\"error\"}"))
                .startsWith("-32602")
                .contains("sessionId: unknown; did you mean session_id?");

        var user = rpc.call("create_user", "{\"username\":\"ada\",\"user_name\":\"x\"}");
        assertThat(JsonWriter.text(Objects.requireNonNull(Rpc.member(user, "username"))))
                .isEqualTo("\"ada\"");
    }
}
