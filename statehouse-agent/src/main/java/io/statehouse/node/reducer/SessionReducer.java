package io.statehouse.node.reducer;

import io.statehouse.statemachine.json.JsonNode;

/**
 * A server-side plugin that folds a session's events into a state.
 *
 * <p>Implementations must be pure: the same state and event must give the same result on every node at any time. Nodes
 * cache results by name and version, so any change in behavior requires a new version. They must also be thread-safe.
 *
 * <p>Reducers are loaded by {@link java.util.ServiceLoader} from the JARs in the directory set by
 * {@code agent.reducers.dir}. A reducer can access the JDK, this package, {@code io.statehouse.statemachine.json} and
 * its own JAR.
 */
public interface SessionReducer {
    /**
     * {@return the name by which clients select this reducer} It has up to 64 letters, digits and {@code . _ -}, and
     * starts with a letter or digit. The node calls this method once.
     */
    String name();

    /**
     * {@return the version, which must change whenever the reducer's behavior does} It has the same format as the name.
     * The node calls this method once.
     */
    String version();

    /** {@return the state of a session without events} */
    JsonNode initial();

    /**
     * {@return the state after one more event}
     *
     * @param state the state before the event
     * @param event an object with the fields {@code session_id}, {@code sequence_number}, {@code type},
     *     {@code payload}, {@code timestamp} and {@code metadata}
     */
    JsonNode apply(JsonNode state, JsonNode event);
}
