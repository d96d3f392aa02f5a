package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;

/**
 * The folded state of a session, kept as text because that takes much less memory than a tree.
 *
 * @param sequence the number of the last folded event, or 0 if none; for the built-in reducer, the commit at which the
 *     state is valid
 */
record FoldedState(JsonBytes text, long sequence) implements MethodResult {
    private static final int STATE_BYTES_MAX = 1 << 20;
    private static final int DEPTH_MAX = 200;

    /** Serializes a reducer's state and parses it back, since a plugin's tree may not be valid JSON. */
    static FoldedState of(JsonNode state, long sequence) {
        JsonBytes text = JsonWriter.write(state);
        if (text.length() > STATE_BYTES_MAX) {
            throw new IllegalStateException(
                    "its state has " + text.length() + " bytes; reducerStateBytesMax is " + STATE_BYTES_MAX);
        }
        try {
            JsonNode unusedTree = JsonParser.parse(text.utf8(), DEPTH_MAX);
            return new FoldedState(text, sequence);
        } catch (JsonSyntaxException e) {
            throw new IllegalStateException(
                    "its state is not valid JSON, or nests deeper than " + DEPTH_MAX + " levels", e);
        }
    }

    @Override
    public JsonNode tree() {
        return DocumentBuilder.node(text);
    }
}
