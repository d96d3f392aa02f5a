package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The validated arguments of a guarded call, split into those that the model sent and the defaults that were added. */
final class Arguments {
    private final UnaryOperator<JsonElement> mask;
    private final JsonElement sent;
    private final JsonElement validated;

    /** The masked defaults that another validation generates differently. */
    private final List<JsonObject> unstable;

    Arguments(UnaryOperator<JsonElement> mask, Json sent, UnaryOperator<Json> validator) {
        this.mask = mask;
        this.sent = Trees.of(sent);
        this.validated = Trees.of(validator.apply(sent));
        this.unstable = takeDefaults(validated.deepCopy());
        unstable.removeIf(one -> !isMasked(one));
        if (!unstable.isEmpty()) {
            unstable.removeAll(takeDefaults(Trees.of(validator.apply(sent))));
        }
    }

    Json json() {
        return Trees.json(validated);
    }

    /** Returns the arguments that all attempts share. A masked default is not stored, so each generates its own. */
    JsonElement stable() {
        JsonElement stable = validated.deepCopy();
        takeDefaults(stable).stream().filter(one -> !unstable.contains(one)).forEach(one -> put(stable, one));
        return stable;
    }

    /** Returns the members {@code input}, {@code digest}, {@code given} and {@code defaults} of {@code guard.begin}. */
    JsonObject fields() {
        JsonElement masked = mask.apply(validated);
        if (!(masked instanceof JsonObject input)) {
            throw new GuardException(
                    "the arguments of a guarded call cannot be recorded, so it was not run: " + masked);
        }
        if (!input.equals(validated)) {
            // The digest binds the approval and the key to the real arguments.
            input.addProperty("@digest", Digests.of(validated));
        }
        JsonElement given = validated.deepCopy();
        List<JsonObject> defaults = takeDefaults(given);
        // A default that the mask alters cannot be stored, so it is no part of the call's identity.
        defaults.removeIf(this::isMasked);
        JsonElement whole = given.deepCopy();
        defaults.forEach(one -> put(whole, one));
        return Trees.object(
                "input", input, "digest", Digests.of(whole), "given", Digests.of(given), "defaults", defaults);
    }

    /** Replaces the generated defaults by those that were stored with the call. */
    void revise(List<JsonObject> defaults) {
        defaults.forEach(one -> put(validated, one));
    }

    private boolean isMasked(JsonObject member) {
        return !mask.apply(member.get("value")).equals(member.get("value"));
    }

    /** Removes the members that the model did not send, and returns them. */
    private List<JsonObject> takeDefaults(JsonElement value) {
        List<JsonObject> defaults = new ArrayList<>();
        takeDefaults(value, sent, new JsonArray(), defaults);
        return defaults;
    }

    private static void takeDefaults(JsonElement value, JsonElement sent, JsonArray path, List<JsonObject> defaults) {
        if (value instanceof JsonObject object && sent instanceof JsonObject original) {
            for (String name : object.keySet().stream().sorted().toList()) {
                JsonArray inner = path.deepCopy();
                inner.add(name);
                if (original.has(name)) {
                    takeDefaults(object.get(name), original.get(name), inner, defaults);
                } else {
                    defaults.add(Trees.object("path", inner, "value", object.remove(name)));
                }
            }
        } else if (value instanceof JsonArray array && sent instanceof JsonArray original) {
            for (int index = 0; index < Math.min(array.size(), original.size()); index++) {
                JsonArray inner = path.deepCopy();
                inner.add(index);
                takeDefaults(array.get(index), original.get(index), inner, defaults);
            }
        }
    }

    private static void put(JsonElement root, JsonObject member) {
        List<JsonElement> path = member.getAsJsonArray("path").asList();
        JsonElement parent = root;
        for (JsonElement step : path.subList(0, path.size() - 1)) {
            parent = parent instanceof JsonArray array
                    ? array.get(step.getAsInt())
                    : parent.getAsJsonObject().get(step.getAsString());
        }
        parent.getAsJsonObject().add(path.get(path.size() - 1).getAsString(), member.get("value"));
    }
}
