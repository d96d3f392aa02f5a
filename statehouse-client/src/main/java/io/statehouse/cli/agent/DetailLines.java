package io.statehouse.cli.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the lines {@code Name: value} that show one record, without those that have no value. */
final class DetailLines {
    private final List<String> lines = new ArrayList<>();

    static String labels(@Nullable Map<String, String> labels) {
        return labels == null
                ? ""
                : labels.entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(", "));
    }

    DetailLines add(String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            lines.add(name + ": " + value);
        }
        return this;
    }

    List<String> toList() {
        return List.copyOf(lines);
    }
}
