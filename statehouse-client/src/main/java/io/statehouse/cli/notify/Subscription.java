package io.statehouse.cli.notify;

import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that choose which notifications are sent, and what they include. */
final class Subscription {
    private static final List<String> TYPES =
            Stream.of(NotificationType.values()).map(NotificationType::text).toList();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            split = ",",
            description = "Send only these types, such as approval.requested, or groups, such as approval.")
    List<String> types = new ArrayList<>();

    @Option(
            names = "--argument",
            paramLabel = "PATH",
            split = ",",
            description = "Include these arguments of an approval's call.")
    List<String> arguments = new ArrayList<>();

    @Option(
            names = "--label",
            paramLabel = "NAME",
            split = ",",
            description = "Include these labels of an approval's run.")
    List<String> labels = new ArrayList<>();

    @Option(
            names = "--overdue",
            paramLabel = "DURATION",
            description = "When a pending approval is overdue. Default: 1h.")
    String overdue = "1h";

    /** Returns the chosen types, or all of them. */
    SortedSet<String> chosenTypes() {
        SortedSet<String> chosen = new TreeSet<>(types.isEmpty() ? TYPES : List.of());
        for (String given : types) {
            List<String> matches = TYPES.stream()
                    .filter(type -> type.equals(given) || type.startsWith(given + "."))
                    .toList();
            if (matches.isEmpty()) {
                throw new UsageError(
                        "--type is '" + given + "'; use " + String.join(", ", TYPES) + ", or the part before the dot");
            }
            chosen.addAll(matches);
        }
        return chosen;
    }

    Duration overdueAfter() {
        return OptionValues.age(overdue, "--overdue");
    }
}
