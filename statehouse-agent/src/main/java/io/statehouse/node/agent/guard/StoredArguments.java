package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.DefaultArgument;
import io.statehouse.proto.agent.GuardContract.GuardedArguments;
import io.statehouse.proto.agent.GuardContract.ReleasedArguments;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The identity of a call's arguments, as its record and its claim store it.
 *
 * @param given the digest of the arguments that the model sent
 * @param defaults the values that validation added
 */
record StoredArguments(String given, List<DefaultArgument> defaults) {
    static StoredArguments of(GuardedArguments arguments) {
        return new StoredArguments(arguments.given(), Defaults.orEmpty(arguments.defaults()));
    }

    static StoredArguments read(DocumentBuilder stored) {
        List<DefaultArgument> defaults = stored.items("defaults").stream()
                .map(DocumentBuilder::of)
                .map(item -> new DefaultArgument(
                        ContractCodec.raw(item.node("path")), ContractCodec.raw(item.node("value"))))
                .toList();
        return new StoredArguments(stored.text("given"), defaults);
    }

    DocumentBuilder writeTo(DocumentBuilder stored) {
        return stored.with("given", given)
                .with(
                        "defaults",
                        DocumentBuilder.list(
                                defaults.stream().map(ContractCodec::encode).toList()));
    }

    /** Returns these arguments with the free text that the request's caller has passed. */
    StoredArguments withNotesOf(BeginGuard request) {
        Map<String, DefaultArgument> notes = new HashMap<>();
        Defaults.orEmpty(request.arguments().notes()).forEach(note -> notes.put(canonical(note.path()), note));
        return new StoredArguments(
                given,
                defaults.stream()
                        .map(one -> notes.getOrDefault(canonical(one.path()), one))
                        .toList());
    }

    /** Returns whether the two differ at most in the values of their defaults, which validation may regenerate. */
    boolean hasShapeOf(StoredArguments other) {
        return given.equals(other.given)
                && values().keySet().equals(other.values().keySet());
    }

    boolean hasValuesOf(StoredArguments other) {
        return values().equals(other.values());
    }

    /** Returns whether the two differ at most in which defaults they have, since a mask can hide some. */
    boolean agreesWith(StoredArguments other) {
        Map<String, String> others = other.values();
        return given.equals(other.given)
                && values().entrySet().stream()
                        .allMatch(one -> one.getValue().equals(others.getOrDefault(one.getKey(), one.getValue())));
    }

    /** Returns whether these are the request's arguments as a client of release 0.4 has described them. */
    boolean isReleasedFormOf(BeginGuard request) {
        ReleasedArguments released = request.released();
        return released != null
                && agreesWith(new StoredArguments(released.given(), Defaults.orEmpty(released.defaults())));
    }

    /** Returns the canonical text of each default's value, by that of its path. */
    private Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        defaults.forEach(one -> values.put(canonical(one.path()), canonical(one.value())));
        return values;
    }

    private static String canonical(RawJson value) {
        return JsonWriter.text(IdempotencyKey.canonical("defaults", ContractCodec.node(value)));
    }
}
