package io.statehouse.statemachine.json;

import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON Patch, RFC 6902: operations applied in order, all or none. */
public record JsonPatch(List<Step> steps) {
    private static final String END_OF_ARRAY = "-";

    public JsonPatch {
        steps = List.copyOf(steps);
    }

    /** One operation of a patch. */
    public sealed interface Step {
        JsonPointer path();

        /** Adds a value at the path. In an array, it shifts later items. */
        record Add(JsonPointer path, JsonNode value) implements Step {}

        /** Removes the value at the path. */
        record Remove(JsonPointer path) implements Step {}

        /** Replaces the value at the path. */
        record Replace(JsonPointer path, JsonNode value) implements Step {}

        /** Moves the value at {@code from} to the path. */
        record Move(JsonPointer path, JsonPointer from) implements Step {}

        /** Copies the value at {@code from} to the path. */
        record Copy(JsonPointer path, JsonPointer from) implements Step {}

        /** Fails the patch unless the value at the path equals this value. */
        record Test(JsonPointer path, JsonNode value) implements Step {}
    }

    public static JsonPatch of(JsonNode patch) throws JsonPatchException {
        if (!(patch instanceof JsonArray array)) {
            throw new JsonPatchException("a patch is an array of operations");
        }
        var steps = new ArrayList<Step>(array.items().size());
        for (var item : array.items()) {
            steps.add(step(item));
        }
        return new JsonPatch(steps);
    }

    /** Returns the patch as a JSON array of operations. */
    public JsonNode toJson() {
        return new JsonArray(steps.stream().map(JsonPatch::toJson).toList());
    }

    private static JsonNode toJson(Step step) {
        return switch (step) {
            case Step.Add add -> at("add", add).with("value", add.value());
            case Step.Remove remove -> at("remove", remove);
            case Step.Replace replace -> at("replace", replace).with("value", replace.value());
            case Step.Move move -> at("move", move).with("from", text(move.from()));
            case Step.Copy copy -> at("copy", copy).with("from", text(copy.from()));
            case Step.Test test -> at("test", test).with("value", test.value());
        };
    }

    private static JsonObject at(String op, Step step) {
        return JsonObject.EMPTY.with("op", new JsonString(op)).with("path", text(step.path()));
    }

    private static JsonNode text(JsonPointer pointer) {
        return new JsonString(pointer.toString());
    }

    /**
     * The limits on the result of a patch.
     *
     * @param depthMax the maximum nesting depth of a value that a step writes, counted from the root
     * @param copiedBytesMax the approximate total size that copy steps may add; each could otherwise double the value
     */
    public record Bounds(int depthMax, long copiedBytesMax) {}

    /** Receives the cost of each step before it is applied, and may refuse it by throwing. */
    @FunctionalInterface
    public interface Meter<E extends Exception> {
        /** Charges for a step that is about to be applied to a value of approximately this size. */
        void charge(long bytes) throws E;
    }

    public JsonNode apply(JsonNode target) throws JsonPatchException {
        return apply(target, new Bounds(Integer.MAX_VALUE, Long.MAX_VALUE), bytes -> {});
    }

    /** Returns the target with all steps applied. Throws if a step is not applicable or exceeds the bounds. */
    public <E extends Exception> JsonNode apply(JsonNode target, Bounds bounds, Meter<E> meter)
            throws JsonPatchException, E {
        JsonNode changed = target;
        long size = Extent.bytes(target, Long.MAX_VALUE);
        long copied = 0;
        for (var step : steps) {
            JsonNode put = putBy(step, changed);
            if (put != null && !(step instanceof Step.Move)) {
                // Removals do not lower the size, so it remains an upper bound on the cost of a step.
                size += Extent.bytes(put, bounds.copiedBytesMax);
            }
            meter.charge(size);
            if (put != null && step.path().tokens().size() + Extent.depth(put) > bounds.depthMax) {
                throw new JsonPatchException("'" + step.path() + "' would nest deeper than " + bounds.depthMax);
            }
            if (put != null && step instanceof Step.Copy) {
                copied += Extent.bytes(put, bounds.copiedBytesMax - copied);
                if (copied > bounds.copiedBytesMax) {
                    throw new JsonPatchException("the patch copies more than " + bounds.copiedBytesMax + " bytes");
                }
            }
            changed = apply(changed, step);
        }
        return changed;
    }

    /** Returns the value that a step writes, or null if it writes none. */
    private static @Nullable JsonNode putBy(Step step, JsonNode target) throws JsonPatchException {
        return switch (step) {
            case Step.Add add -> add.value();
            case Step.Replace replace -> replace.value();
            case Step.Move move -> get(target, move.from());
            case Step.Copy copy -> get(target, copy.from());
            case Step.Remove remove -> null;
            case Step.Test test -> null;
        };
    }

    private static JsonNode apply(JsonNode target, Step step) throws JsonPatchException {
        return switch (step) {
            case Step.Add add -> add(target, add.path(), add.value());
            case Step.Remove remove -> remove(target, remove.path());
            case Step.Replace replace -> replace(target, replace.path(), replace.value());
            case Step.Move move -> move(target, move.path(), move.from());
            case Step.Copy copy -> add(target, copy.path(), get(target, copy.from()));
            case Step.Test test -> {
                if (!get(target, test.path()).means(test.value())) {
                    throw new JsonPatchException("test failed at '" + test.path() + "'");
                }
                yield target;
            }
        };
    }

    private static JsonNode move(JsonNode target, JsonPointer path, JsonPointer from) throws JsonPatchException {
        if (from.isProperPrefixOf(path)) {
            throw new JsonPatchException("cannot move '" + from + "' into itself at '" + path + "'");
        }
        JsonNode moved = get(target, from);
        return from.equals(path) ? target : add(remove(target, from), path, moved);
    }

    public static JsonNode get(JsonNode target, JsonPointer path) throws JsonPatchException {
        JsonNode found = target;
        for (String token : path.tokens()) {
            found = child(found, token);
        }
        return found;
    }

    private static JsonNode child(JsonNode parent, String token) throws JsonPatchException {
        JsonNode found = switch (parent) {
            case JsonObject object -> object.members().get(token);
            case JsonArray array -> array.items().get(index(token, array.items().size() - 1));
            default -> null;
        };
        if (found == null) {
            throw new JsonPatchException("nothing at '" + token + "'");
        }
        return found;
    }

    private static JsonNode add(JsonNode target, JsonPointer path, JsonNode value) throws JsonPatchException {
        if (path.isRoot()) {
            return value;
        }
        String token = path.first();
        if (path.rest().isRoot()) {
            return switch (target) {
                case JsonObject object -> object.with(token, value);
                case JsonArray array ->
                    array.inserting(
                            token.equals(END_OF_ARRAY)
                                    ? array.items().size()
                                    : index(token, array.items().size()),
                            value);
                default -> throw new JsonPatchException("'" + token + "' is not in an object or an array");
            };
        }
        return withChild(target, token, add(child(target, token), path.rest(), value));
    }

    private static JsonNode remove(JsonNode target, JsonPointer path) throws JsonPatchException {
        if (path.isRoot()) {
            throw new JsonPatchException("the whole value cannot be removed");
        }
        String token = path.first();
        JsonNode child = child(target, token);
        if (!path.rest().isRoot()) {
            return withChild(target, token, remove(child, path.rest()));
        }
        if (target instanceof JsonArray array) {
            return array.removing(index(token, array.items().size() - 1));
        }
        return ((JsonObject) target).without(token);
    }

    private static JsonNode replace(JsonNode target, JsonPointer path, JsonNode value) throws JsonPatchException {
        if (path.isRoot()) {
            return value;
        }
        JsonNode child = child(target, path.first());
        return withChild(target, path.first(), replace(child, path.rest(), value));
    }

    private static JsonNode withChild(JsonNode target, String token, JsonNode child) throws JsonPatchException {
        if (target instanceof JsonArray array) {
            return array.replacing(index(token, array.items().size() - 1), child);
        }
        return ((JsonObject) target).with(token, child);
    }

    private static int index(String token, int max) throws JsonPatchException {
        boolean isPlain = !token.isEmpty()
                && token.length() <= String.valueOf(max).length()
                && token.chars().allMatch(c -> c >= '0' && c <= '9')
                && (token.length() == 1 || token.charAt(0) != '0');
        if (!isPlain || Long.parseLong(token) > max) {
            throw new JsonPatchException("no position '" + token + "' in the array");
        }
        return Integer.parseInt(token);
    }

    private static Step step(JsonNode item) throws JsonPatchException {
        if (!(item instanceof JsonObject operation)) {
            throw new JsonPatchException("an operation of a patch is an object");
        }
        String op = text(operation, "op");
        JsonPointer path = JsonPointer.parse(text(operation, "path"));
        return switch (op) {
            case "add" -> new Step.Add(path, value(operation));
            case "remove" -> new Step.Remove(path);
            case "replace" -> new Step.Replace(path, value(operation));
            case "move" -> new Step.Move(path, JsonPointer.parse(text(operation, "from")));
            case "copy" -> new Step.Copy(path, JsonPointer.parse(text(operation, "from")));
            case "test" -> new Step.Test(path, value(operation));
            default -> throw new JsonPatchException("unknown operation '" + op + "'");
        };
    }

    private static String text(JsonObject operation, String name) throws JsonPatchException {
        if (operation.members().get(name) instanceof JsonString string) {
            return string.value();
        }
        throw new JsonPatchException("an operation needs the string '" + name + "'");
    }

    private static JsonNode value(JsonObject operation) throws JsonPatchException {
        @Nullable JsonNode value = operation.members().get("value");
        if (value == null) {
            throw new JsonPatchException("the operation needs a 'value'");
        }
        return value;
    }
}
