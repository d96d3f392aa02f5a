package io.statehouse.client.runs;

import com.google.gson.JsonPrimitive;
import io.statehouse.client.Json;

/**
 * The validated arguments of a guarded tool call.
 *
 * @param json the arguments as a JSON object
 */
public record ToolArguments(Json json) {
    /**
     * {@return a string, number or boolean argument as text}
     *
     * @param name the argument's name
     * @throws GuardException if there is no such argument; the tool then does not run
     */
    public String text(String name) {
        if (Trees.of(json).getAsJsonObject().get(name) instanceof JsonPrimitive value) {
            // 5 and 5.0 must give the same business key.
            return value.isString() ? value.getAsString() : Digests.canonical(value);
        }
        throw new GuardException("the guard needs the argument '" + name + "', which is missing or not a scalar");
    }

    /**
     * {@return a numeric argument}
     *
     * @param name the argument's name
     * @throws GuardException if there is no such number; the tool then does not run
     */
    public double number(String name) {
        if (Trees.of(json).getAsJsonObject().get(name) instanceof JsonPrimitive value && value.isNumber()) {
            return value.getAsDouble();
        }
        throw new GuardException("the guard needs the argument '" + name + "', which is missing or not a number");
    }
}
