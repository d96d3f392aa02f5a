package io.statehouse.cli.output;

import io.statehouse.client.StateKey;
import java.util.Collection;
import java.util.Map;

/** One JSON object, written field by field in the order of the calls. */
public final class JsonLine {
    private final StringBuilder text = new StringBuilder("{");

    public JsonLine text(String name, String value) {
        return json(name, JsonText.quote(value));
    }

    public JsonLine number(String name, long value) {
        return json(name, Long.toString(value));
    }

    public JsonLine number(String name, double value) {
        return json(name, Double.isFinite(value) ? Double.toString(value) : "null");
    }

    public JsonLine truth(String name, boolean value) {
        return json(name, Boolean.toString(value));
    }

    /** Adds a boolean field only if it is true. */
    public JsonLine truthIf(String name, boolean value) {
        return value ? truth(name, true) : this;
    }

    public JsonLine texts(String name, Collection<String> values) {
        return array(name, values.stream().map(JsonText::quote).toList());
    }

    public JsonLine texts(String name, Map<String, String> values) {
        var object = new JsonLine();
        values.forEach(object::text);
        return json(name, object);
    }

    /** Adds the namespace, agent id and key. */
    public JsonLine key(StateKey key) {
        return text("namespace", key.namespace())
                .text("agent_id", key.agentId())
                .text("key", key.key());
    }

    public JsonLine array(String name, Collection<?> jsonElements) {
        return json(name, arrayOf(jsonElements));
    }

    /** Adds a field whose value is already JSON text. */
    public JsonLine json(String name, Object value) {
        if (text.length() > 1) {
            text.append(',');
        }
        text.append(JsonText.quote(name)).append(':').append(value);
        return this;
    }

    public static String arrayOf(Collection<?> jsonElements) {
        var array = new StringBuilder("[");
        for (Object element : jsonElements) {
            array.append(array.length() > 1 ? "," : "").append(element);
        }
        return array.append(']').toString();
    }

    @Override
    public String toString() {
        return text + "}";
    }
}
