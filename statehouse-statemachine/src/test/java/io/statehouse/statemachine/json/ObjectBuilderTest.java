package io.statehouse.statemachine.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ObjectBuilderTest {
    @Test
    void aChangeLeavesTheFirstObjectAndThoseBuiltBeforeAsTheyWere() {
        var first = new JsonObject(Map.of("a", new JsonNumber("1")));
        var builder = new ObjectBuilder(first);
        builder.set("b", new JsonNumber("2"));
        JsonObject second = builder.build();
        builder.set("a", new JsonNumber("3"));

        assertThat(JsonWriter.text(first)).isEqualTo("{\"a\":1}");
        assertThat(JsonWriter.text(second)).isEqualTo("{\"a\":1,\"b\":2}");
        assertThat(JsonWriter.text(builder.build())).isEqualTo("{\"a\":3,\"b\":2}");
    }
}
