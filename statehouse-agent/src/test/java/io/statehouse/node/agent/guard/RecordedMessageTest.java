package io.statehouse.node.agent.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RecordedMessageTest {
    @Test
    void digestsAreThoseOfTheClients() throws IOException {
        DocumentBuilder cases =
                DocumentBuilder.parse(JsonBytes.ofTrusted(Files.readAllBytes(Path.of("../clients/run-cases.json"))));

        assertThat(cases.items("digests")).map(DocumentBuilder::of).isNotEmpty().allSatisfy(one -> {
            JsonNode value =
                    DocumentBuilder.node(JsonBytes.ofTrusted(one.text("json").getBytes(StandardCharsets.UTF_8)));
            assertThat(RecordedMessage.digest(value)).isEqualTo(one.text("digest"));
        });
    }
}
