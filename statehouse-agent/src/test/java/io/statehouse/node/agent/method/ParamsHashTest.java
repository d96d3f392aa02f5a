package io.statehouse.node.agent.method;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import org.junit.jupiter.api.Test;

class ParamsHashTest {
    /** Commits store it in a label: were it to change, a retry across an upgrade would be taken for another request. */
    @Test
    void itIsTheFirstHalfOfTheSha256OfTheSortedText() throws JsonSyntaxException {
        String params = "{\"b\": true, \"a\": {\"y\": [1.0, null], \"x\": \"grüß\\n\"}}";

        assertThat(IdempotencyKey.ofParams(JsonParser.parse(params.getBytes(UTF_8), 3)))
                .isEqualTo("e434689ac1fc2fc6663b901d43f5e713");
    }
}
