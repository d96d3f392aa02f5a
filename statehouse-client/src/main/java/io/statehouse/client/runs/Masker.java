package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies the application's mask to everything in a value, and substitutes placeholders where that fails. */
record Masker(UnaryOperator<Json> function) {
    /** Leaves room for an event's own levels within the server's default limit of 200. */
    static final int DEPTH_MAX = 180;

    private static final Set<String> PART_IDENTITY = Set.of("type", "id", "name");

    JsonElement value(@Nullable Object value) {
        try {
            JsonElement masked = deep(Trees.of(value));
            return Trees.depth(masked) > DEPTH_MAX ? Trees.of(Placeholders.of("nested too deeply")) : masked;
        } catch (Exception | StackOverflowError | AssertionError failure) {
            return failed(failure);
        }
    }

    /** Masks as release 0.2 did, without looking inside strings. Stored keys and digests depend on this form. */
    JsonElement shallow(Object value) {
        try {
            return apply(Trees.of(value));
        } catch (Exception | StackOverflowError | AssertionError failure) {
            return failed(failure);
        }
    }

    String text(String text) {
        JsonElement masked = value(text);
        return Trees.isText(masked) ? masked.getAsString() : masked.toString();
    }

    /** Masks an object, or else each of its members separately. */
    JsonObject members(JsonObject object) {
        if (value(object) instanceof JsonObject masked) {
            return masked;
        }
        var masked = new JsonObject();
        object.asMap().forEach((name, member) -> {
            JsonElement alone = value(Trees.object(name, member));
            masked.add(name, alone instanceof JsonObject holder ? holder.get(name) : alone);
        });
        return masked;
    }

    /** Masks a message, or else each of its parts separately. Its tool calls always keep their identity. */
    JsonObject message(Object message) {
        JsonObject real = Trees.of(message).getAsJsonObject();
        if (value(real) instanceof JsonObject masked && hasParts(masked)) {
            return masked;
        }
        List<JsonObject> parts = new ArrayList<>();
        for (JsonObject part : Trees.objects(real, "parts")) {
            JsonElement alone = value(Trees.object("role", real.get("role"), "parts", List.of(part)));
            if (alone instanceof JsonObject masked && hasParts(masked)) {
                parts.addAll(Trees.objects(masked, "parts"));
            } else {
                parts.add(unrecorded(
                        part, Trees.isText(alone) ? alone : Trees.of(Placeholders.of("the mask changed its shape"))));
            }
        }
        return Trees.object("role", real.get("role"), "parts", parts);
    }

    /** Masks a framework's own form of a message, whose members have other names than those that the mask may know. */
    JsonElement nativeForm(Json form, JsonElement message, JsonElement maskedMessage) {
        Map<JsonElement, JsonElement> changes = new HashMap<>();
        collectChanges(message, maskedMessage, changes);
        return changes.isEmpty()
                ? value(form)
                : new Masker(inner -> Trees.json(replace(apply(Trees.of(inner)), changes))).value(form);
    }

    private JsonObject unrecorded(JsonObject part, JsonElement placeholder) {
        var shown = new JsonObject();
        part.asMap().forEach((name, member) -> shown.add(name, PART_IDENTITY.contains(name) ? member : placeholder));
        return part.has("arguments") ? Trees.with(shown, "arguments", value(part.get("arguments"))) : shown;
    }

    private JsonElement deep(JsonElement value) {
        return new EmbeddedValues(this::deep).rewrite(apply(value));
    }

    private JsonElement apply(JsonElement value) {
        return Trees.of(Objects.requireNonNull(function.apply(Trees.json(value))));
    }

    private static JsonElement failed(Throwable failure) {
        return Trees.of(Placeholders.of("the mask threw " + failure.getClass().getSimpleName()));
    }

    private static boolean hasParts(JsonObject message) {
        return message.get("parts") instanceof JsonArray parts
                && parts.asList().stream().allMatch(JsonElement::isJsonObject);
    }

    private static void collectChanges(
            JsonElement real, @Nullable JsonElement masked, Map<JsonElement, JsonElement> changes) {
        if (real instanceof JsonObject object && masked instanceof JsonObject other) {
            object.asMap().forEach((name, member) -> collectChanges(member, other.get(name), changes));
        } else if (real instanceof JsonArray array
                && masked instanceof JsonArray other
                && array.size() == other.size()) {
            for (int index = 0; index < array.size(); index++) {
                collectChanges(array.get(index), other.get(index), changes);
            }
        } else if (masked != null
                && !real.equals(masked)
                && !Trees.of("").equals(real)
                && (Trees.isText(real) || real.isJsonObject())) {
            changes.put(real, masked);
        }
    }

    private static JsonElement replace(JsonElement value, Map<JsonElement, JsonElement> changes) {
        JsonElement changed = changes.get(value);
        if (changed != null) {
            return changed;
        }
        if (value instanceof JsonObject object) {
            object.asMap().replaceAll((name, member) -> name.equals("type") ? member : replace(member, changes));
        } else if (value instanceof JsonArray array) {
            array.asList().replaceAll(element -> replace(element, changes));
        }
        return value;
    }
}
