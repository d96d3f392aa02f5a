package io.statehouse.client.runs;

import io.statehouse.client.Json;

/** A tool whose schema adds defaults to the model's arguments. A guard sees the defaults, and approves them too. */
public interface ValidatingTool {
    /**
     * {@return the arguments with their defaults} Called only if the tool is guarded.
     *
     * @param arguments the arguments, as in the model's response
     * @throws IllegalArgumentException if the tool would reject them
     */
    Json validate(Json arguments);

    /**
     * {@return the value for the model}
     *
     * @param arguments the arguments to use; if the tool is guarded, they have the defaults that were approved
     * @throws ErrorResultException for an error result
     * @throws Exception if the tool fails
     */
    Json execute(Json arguments) throws Exception;
}
