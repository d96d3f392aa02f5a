package io.statehouse.node.erasure;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;

/** Removes the data from the record of a tool call, and keeps what prevents the tool from running again. */
final class ToolRecords {
    /** Clients of all releases report a successful call with this prefix as one whose result is unavailable. */
    private static final String RESULT_ERASED = ReservedKeys.RESULT_NOT_STORED + "it was erased";

    private ToolRecords() {}

    /** Returns the record without its result, error, input hash, approval and session. Blanking it again gives the same bytes. */
    static JsonBytes blank(Map<String, JsonNode> record) {
        Map<String, JsonNode> left = new LinkedHashMap<>(record);
        left.put("output", new JsonNull());
        left.put("input_sha256", new JsonString(""));
        left.remove("session");
        left.remove("approval");
        if (new JsonString("succeeded").equals(record.get("status"))) {
            left.put("error", new JsonString(RESULT_ERASED));
        } else if (record.get("error") instanceof JsonString) {
            left.put("error", new JsonString("the error was erased"));
        }
        return JsonWriter.write(new JsonObject(left));
    }
}
