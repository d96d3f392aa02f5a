import io.statehouse.node.reducer.SessionReducer;
import io.statehouse.statemachine.json.JsonNode;

/** A plug-in that counts the events of a session. It is compiled against a release, and later nodes must load it. */
public final class CountingReducer implements SessionReducer {
    @Override
    public String name() {
        return "count";
    }

    @Override
    public String version() {
        return "1";
    }

    @Override
    public JsonNode initial() {
        return new JsonNode.JsonNumber("0");
    }

    @Override
    public JsonNode apply(JsonNode state, JsonNode event) {
        return new JsonNode.JsonNumber(Long.toString(Long.parseLong(((JsonNode.JsonNumber) state).text()) + 1));
    }
}
