package io.statehouse.node.agent.review;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an export: the first day that may have more calls, and a position in each later day that it has read.
 *
 * <p>A call that is decided just before midnight can commit after one of the next day, so one position is not enough.
 */
final class ExportCursor {
    private static final Pattern POSITION = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)\\.([1-9]\\d{0,17})\\.(\\d{1,4})");

    private final TreeMap<LocalDate, Position> positions = new TreeMap<>();

    /** The next call to export: the number of an item of the day's log, and an index within it. */
    record Position(long item, int call) {
        static final Position START = new Position(1, 0);
    }

    ExportCursor(@Nullable String text, LocalDate since) {
        if (text != null && !text.isBlank()) {
            Arrays.stream(text.strip().split("_", -1)).forEach(this::parse);
        }
        closeBefore(since);
    }

    private void parse(String text) {
        Matcher parts = POSITION.matcher(text);
        if (!parts.matches()) {
            throw malformed();
        }
        try {
            move(
                    LocalDate.parse(parts.group(1)),
                    new Position(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3))));
        } catch (DateTimeParseException e) {
            throw malformed();
        }
    }

    private static ServiceException malformed() {
        return Refusals.invalid(
                "cursor", "not from runs.export; pass the last cursor unchanged, or omit it to start again");
    }

    boolean isOpen(LocalDate day) {
        return !day.isBefore(positions.firstKey());
    }

    Position in(LocalDate day) {
        return positions.getOrDefault(day, Position.START);
    }

    void move(LocalDate day, Position position) {
        positions.put(day, position);
    }

    /** Marks the days before this one as complete. */
    void closeBefore(LocalDate day) {
        if (positions.isEmpty() || isOpen(day)) {
            positions.headMap(day).clear();
            positions.putIfAbsent(day, Position.START);
        }
    }

    String toText() {
        return positions.entrySet().stream()
                .map(day -> day.getKey() + "." + day.getValue().item + "." + day.getValue().call)
                .collect(Collectors.joining("_"));
    }
}
