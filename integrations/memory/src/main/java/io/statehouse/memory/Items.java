package io.statehouse.memory;

import io.statehouse.client.Json;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Assigns item numbers to the values of a list. A value that is already stored keeps its number, so only new values
 * need to be written. This class is not thread-safe.
 *
 * <p>Stored records encode consecutive numbers as inclusive ranges, such as {@code [[1,4],[7,7]]}.
 */
public final class Items {
    private static final int MARK_CHARACTERS_MAX = 63;

    private final Map<String, Deque<Long>> stored = new HashMap<>();
    private final Map<Long, Integer> places = new HashMap<>();
    private final Map<Long, Json> added = new LinkedHashMap<>();
    private final Map<Long, String> named = new LinkedHashMap<>();
    private long last;

    /**
     * Creates an instance from the stored items.
     *
     * @param last the highest number assigned so far
     * @param stored the {@link #mark fingerprints} of the reusable values by item number, in list order
     */
    public Items(long last, Map<Long, String> stored) {
        this.last = last;
        stored.forEach((number, mark) -> {
            places.put(number, places.size() + 1);
            this.stored.computeIfAbsent(mark, any -> new ArrayDeque<>()).add(number);
        });
    }

    /**
     * {@return a value's fingerprint: its text if that is short, or else the SHA-256 hash of the text}
     *
     * @param value the value
     */
    public static String mark(Json value) {
        String text = value.text();
        if (text.length() <= MARK_CHARACTERS_MAX) {
            return text;
        }
        try {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /**
     * Assigns a distinct number to each value, even if values are equal. A stored item is reused only if it keeps its
     * relative order, so a message that is repeated later counts as new.
     *
     * @param values the values, in list order
     * @return their numbers, in the same order
     */
    public List<Long> name(List<Json> values) {
        List<Long> numbers = new ArrayList<>();
        int before = 0;
        for (Json value : values) {
            String mark = mark(value);
            long number = takeStored(mark, before);
            if (number == 0) {
                number = ++last;
                added.put(number, value);
            } else {
                before = places.getOrDefault(number, 0);
            }
            numbers.add(number);
            named.put(number, mark);
        }
        return numbers;
    }

    /** Takes a stored item with this fingerprint positioned after {@code before}, and returns its number; 0 if none. */
    private long takeStored(String mark, int before) {
        Deque<Long> alike = stored.getOrDefault(mark, new ArrayDeque<>());
        long number = alike.stream()
                .filter(one -> places.getOrDefault(one, 0) > before)
                .findFirst()
                .orElse(0L);
        alike.remove(number);
        return number;
    }

    /**
     * {@return the fingerprints of all values passed to {@link #name}, by number} They can seed the instance for the
     * next version of the list.
     */
    public Map<Long, String> named() {
        return Collections.unmodifiableMap(named);
    }

    /** {@return the new values that must be written, by number} */
    public Map<Long, Json> added() {
        return Collections.unmodifiableMap(added);
    }

    /** {@return the numbers of the stored values that {@link #name} did not reuse} */
    public List<Long> unnamed() {
        return stored.values().stream().flatMap(Deque::stream).toList();
    }

    /** {@return the highest number assigned so far} */
    public long last() {
        return last;
    }

    /**
     * {@return the numbers encoded as inclusive ranges}
     *
     * @param numbers the item numbers, in list order
     */
    public static List<List<Long>> ranges(List<Long> numbers) {
        List<List<Long>> ranges = new ArrayList<>();
        long before = -1;
        for (long number : numbers) {
            if (number == before + 1 && !ranges.isEmpty()) {
                ranges.set(
                        ranges.size() - 1, List.of(ranges.get(ranges.size() - 1).get(0), number));
            } else {
                ranges.add(List.of(number, number));
            }
            before = number;
        }
        return ranges;
    }

    /**
     * {@return the numbers that the ranges encode, reversing {@link #ranges}}
     *
     * @param ranges the inclusive ranges, each a list of two {@code Long} values
     */
    public static List<Long> numbers(Iterable<?> ranges) {
        List<Long> numbers = new ArrayList<>();
        for (Object range : ranges) {
            if (range instanceof List<?> ends && ends.get(0) instanceof Long first && ends.get(1) instanceof Long end) {
                LongStream.rangeClosed(first, end).forEach(numbers::add);
            }
        }
        return numbers;
    }
}
