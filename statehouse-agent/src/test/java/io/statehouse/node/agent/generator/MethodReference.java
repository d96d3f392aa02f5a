package io.statehouse.node.agent.generator;

import io.statehouse.node.agent.method.Method;
import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.agent.RecordShape;
import io.statehouse.proto.agent.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes the generated parts of {@code docs/agent-methods.md} and {@code docs/compatibility-api.md}. */
public final class MethodReference {
    private static final String START = "<!-- generated -->\n";
    private static final String END = "<!-- /generated -->\n";

    private final Contract contract;

    /** The records that the page has named, with their descriptions. */
    private final Map<String, String> named = new TreeMap<>();

    public MethodReference(Contract contract) {
        this.contract = contract;
    }

    /** Returns the page with the text between its markers replaced. */
    public String update(String page) {
        StringBuilder out = new StringBuilder();
        out.append("| method | role | parameters | result |\n|---|---|---|---|\n");
        contract.methods()
                .forEach((name, method) -> out.append("| `%s` | %s | %s | %s |\n"
                        .formatted(
                                name,
                                method.access().word() + (AgentMethod.isOpenToApprovers(name) ? " or approver" : ""),
                                members(method.params(), true),
                                type(method.result(), false))));
        out.append("\n## Types\n\n");
        named.forEach((name, members) -> out.append("- **%s**: %s\n".formatted(name, members)));
        return withGenerated(page, out);
    }

    /** Like {@link #update}, for the methods that the contract does not describe. */
    public static String updateCompatibility(String page, Map<String, Method> untyped) {
        StringBuilder out = new StringBuilder();
        for (boolean isWrite : List.of(false, true)) {
            out.append(untyped.entrySet().stream()
                    .filter(method -> method.getValue().isWrite() == isWrite)
                    .map(method -> "`%s(%s)`"
                            .formatted(
                                    method.getKey(),
                                    String.join(", ", method.getValue().params())))
                    .collect(Collectors.joining(", ", isWrite ? "- Writer: " : "- Reader: ", "\n")));
        }
        return withGenerated(page, out);
    }

    private static String withGenerated(String page, CharSequence text) {
        return page.substring(0, page.indexOf(START) + START.length()) + text + page.substring(page.indexOf(END));
    }

    /** Parameters are spelled out, because their positions matter. A result refers to the record that it extends. */
    private String members(RecordShape record, boolean isInRequest) {
        List<String> members = new ArrayList<>();
        for (RecordShape.Member member : isInRequest ? record.members() : record.components()) {
            String type = type(member.shape(), isInRequest);
            if (member.isInline()) {
                members.add("…" + type);
            } else {
                members.add(
                        member.name() + (member.isNullable() ? "?" : "") + (type.equals("string") ? "" : ":" + type));
            }
        }
        return String.join(", ", members);
    }

    private String type(Shape shape, boolean isInRequest) {
        return switch (shape) {
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case STRING -> "string";
                    case BOOLEAN -> "bool";
                    case INTEGER, BIG_INTEGER -> "int";
                    case DECIMAL -> "decimal";
                    case NULL -> "null";
                };
            case Shape.Words words -> "`" + String.join("/", words.words()) + "`";
            case Shape.Raw raw ->
                raw.alternatives().isEmpty()
                        ? "json"
                        : raw.alternatives().stream()
                                .map(one -> type(one, isInRequest))
                                .collect(Collectors.joining("/"));
            case Shape.ListOf list -> "[" + type(list.item(), isInRequest) + (list.isItemNullable() ? "?]" : "]");
            case Shape.MapOf map -> "{" + type(map.value(), isInRequest) + "}";
            case RecordShape record -> {
                named.put(record.type().getSimpleName(), members(record, isInRequest));
                yield record.type().getSimpleName();
            }
        };
    }
}
