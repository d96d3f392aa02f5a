package io.statehouse.node.agent.method;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;

/** The result of a call. It may be large, so the thread that sends it encodes it, not the thread that reports commits. */
public interface MethodResult {
    /** Returns the result as a tree, for embedding in a larger response. */
    JsonNode tree();

    /** Returns the result as text. */
    default JsonBytes text() {
        return JsonWriter.write(tree());
    }
}
