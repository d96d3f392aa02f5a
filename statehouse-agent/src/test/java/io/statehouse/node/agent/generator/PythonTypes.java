package io.statehouse.node.agent.generator;

import io.statehouse.proto.agent.RecordShape;
import io.statehouse.proto.agent.Shape;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the contract as Python {@code TypedDict}s, typed method constants and reserved keys. */
public record PythonTypes(Contract contract) {
    private static final Set<String> KEYWORDS = Set.of("from", "in");

    private static final String HEADER = """
            # %s
            # ruff: noqa
            # fmt: off
            \"""The methods of the agent layer with their parameters and results, and its reserved keys.\"""

            from __future__ import annotations

            from collections.abc import Mapping, Sequence
            from decimal import Decimal
            from typing import Any, Final, Literal, NotRequired, TypedDict

            from ._methods import Method

            """.formatted(Contract.NOTICE);

    public String text() {
        StringBuilder out = new StringBuilder(HEADER);
        contract.reservedKeys().forEach((name, value) -> out.append("%s: Final = \"%s\"\n".formatted(name, value)));
        contract.types().forEach((type, shape) -> out.append('\n').append(declaration(type, shape)));
        out.append('\n');
        contract.methods()
                .forEach((name, method) -> out.append("%s: Method[%s, %s] = Method(\"%s\")\n"
                        .formatted(
                                name.toUpperCase(Locale.ROOT).replace('.', '_'),
                                type(method.params(), true),
                                type(method.result(), false),
                                name)));
        return out.toString();
    }

    private String declaration(Class<?> type, Shape shape) {
        String name = type.getSimpleName();
        String comment = "\"\"\"" + contract.comment(type) + "\"\"\"\n";
        if (shape instanceof Shape.Words words) {
            return "%s = Literal[\"%s\"]\n%s".formatted(name, String.join("\", \"", words.words()), comment);
        }
        RecordShape record = (RecordShape) shape;
        if (record.names().stream().anyMatch(KEYWORDS::contains)) {
            return "%s = TypedDict(\"%s\", {\n%s})\n%s"
                    .formatted(name, name, members(record, "    \"%s\": \"%s\",\n"), comment);
        }
        return "class %s(TypedDict):\n    %s%s".formatted(name, comment, members(record, "    %s: %s\n"));
    }

    private String members(RecordShape record, String format) {
        boolean isInRequest = contract.isInRequest(record);
        StringBuilder out = new StringBuilder();
        for (RecordShape.Member member : record.members()) {
            String type =
                    type(member.shape(), isInRequest) + (member.isNullable() && !member.isOmitted() ? " | None" : "");
            boolean isOptional = member.isOmitted() || (isInRequest && member.isNullable());
            out.append(format.formatted(member.name(), isOptional ? "NotRequired[" + type + "]" : type));
        }
        return out.toString();
    }

    private static String type(Shape shape, boolean isInRequest) {
        return switch (shape) {
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case STRING -> "str";
                    case BOOLEAN -> "bool";
                    case INTEGER, BIG_INTEGER -> "int";
                    case DECIMAL -> "Decimal | float";
                    case NULL -> "None";
                };
            case Shape.Words words -> words.type().getSimpleName();
            case Shape.Raw raw ->
                raw.alternatives().isEmpty()
                        ? "Any"
                        : raw.alternatives().stream()
                                .map(one -> type(one, isInRequest))
                                .collect(Collectors.joining(" | "));
            case Shape.ListOf list ->
                "%s[%s%s]"
                        .formatted(
                                isInRequest ? "Sequence" : "list",
                                type(list.item(), isInRequest),
                                list.isItemNullable() ? " | None" : "");
            case Shape.MapOf map ->
                "%s[str, %s]".formatted(isInRequest ? "Mapping" : "dict", type(map.value(), isInRequest));
            case RecordShape record -> record.type().getSimpleName();
        };
    }
}
