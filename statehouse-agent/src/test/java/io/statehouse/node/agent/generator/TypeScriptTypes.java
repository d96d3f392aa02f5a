package io.statehouse.node.agent.generator;

import io.statehouse.proto.agent.RecordShape;
import io.statehouse.proto.agent.Shape;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the contract as TypeScript interfaces, maps of methods and reserved keys. */
public record TypeScriptTypes(Contract contract) {
    /** The reserved keys that the client uses. Unlike types, constants add to what a page loads. */
    private static final Set<String> USED_KEYS =
            Set.of("LEASES", "LEASE_HELD", "LEASE_TOKEN", "RESULT_NOT_STORED", "RESULT_REFERENCE", "TOOL_RESULTS");

    public String text() {
        StringBuilder out = new StringBuilder("// " + Contract.NOTICE + "\n");
        out.append("// biome-ignore-all format: generated\n// biome-ignore-all lint: generated\n");
        out.append("import type { Json, JsonText } from \"./json.js\";\n\n");
        contract.reservedKeys().entrySet().stream()
                .filter(key -> USED_KEYS.contains(key.getKey()))
                .forEach(key -> out.append("export const %s = \"%s\";\n".formatted(key.getKey(), key.getValue())));
        contract.types()
                .forEach((type, shape) -> out.append(
                        "\n/** %s */\n%s".formatted(contract.comment(type), declaration(type.getSimpleName(), shape))));
        return out + methods("Reads", false) + methods("Writes", true);
    }

    private String methods(String name, boolean isWrite) {
        return contract.methods().values().stream()
                .filter(method -> method.isWrite() == isWrite)
                .map(method -> "  \"%s\": [%s, %s];\n"
                        .formatted(method.name(), type(method.params(), true), type(method.result(), false)))
                .collect(Collectors.joining(
                        "",
                        "\n/** The parameters and the result of each method that %s. */\nexport interface %s {\n"
                                .formatted(isWrite ? "may write" : "only reads", name),
                        "}\n"));
    }

    private String declaration(String name, Shape shape) {
        if (shape instanceof Shape.Words words) {
            return "export type %s = \"%s\";\n".formatted(name, String.join("\" | \"", words.words()));
        }
        RecordShape record = (RecordShape) shape;
        boolean isInRequest = contract.isInRequest(record);
        // Unlike an interface, a type alias is assignable to a JSON object.
        StringBuilder out = new StringBuilder("export type " + name + " = {\n");
        for (RecordShape.Member member : record.members()) {
            boolean isOptional = member.isOmitted() || (isInRequest && member.isNullable());
            String absent = isInRequest ? " | undefined" : " | null";
            out.append("  readonly %s%s: %s%s;\n"
                    .formatted(
                            member.name(),
                            isOptional ? "?" : "",
                            type(member.shape(), isInRequest),
                            member.isNullable() && !member.isOmitted() ? absent : ""));
        }
        return out.append("};\n").toString();
    }

    private static String type(Shape shape, boolean isInRequest) {
        return switch (shape) {
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case STRING -> "string";
                    case BOOLEAN -> "boolean";
                    case INTEGER, BIG_INTEGER -> "number";
                    case DECIMAL -> isInRequest ? "number | JsonText" : "number";
                    case NULL -> "null";
                };
            case Shape.Words words -> words.type().getSimpleName();
            case Shape.Raw raw when raw.alternatives().isEmpty() -> isInRequest ? "unknown" : "Json";
            case Shape.Raw raw ->
                raw.alternatives().stream().map(one -> type(one, isInRequest)).collect(Collectors.joining(" | "));
            case Shape.ListOf list ->
                "%sArray<%s%s>"
                        .formatted(
                                isInRequest ? "Readonly" : "",
                                type(list.item(), isInRequest),
                                list.isItemNullable() ? " | null" : "");
            case Shape.MapOf map -> "Record<string, %s>".formatted(type(map.value(), isInRequest));
            case RecordShape record -> record.type().getSimpleName();
        };
    }
}
