package io.statehouse.proto.agent;

/** A JSON value that passes through the agent layer without being interpreted, such as an event's payload. */
public interface RawJson {
    /** Returns the JSON text of the value. */
    String text();

    /** Wraps text that is known to be one valid JSON value. */
    static RawJson of(String text) {
        record Text(String text) implements RawJson {}
        return new Text(text);
    }
}
