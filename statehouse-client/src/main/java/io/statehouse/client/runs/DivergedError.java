package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Thrown when an agent behaves differently than in its recording. The message shows the first differing value. */
public final class DivergedError extends AssertionError {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_CHARACTERS_MAX = 400;

    /** The recorded event that differs. */
    private final long sequence;

    DivergedError(long sequence, String what, JsonElement recorded, JsonElement now) {
        super((sequence == 0 ? "after the last event" : "event " + sequence) + ": " + what
                + difference("$", recorded, now));
        this.sequence = sequence;
    }

    /** {@return the sequence number of the recorded event that differs, or 0 if the agent continued after the last} */
    public long sequence() {
        return sequence;
    }

    /** Describes the first difference; empty if there is none. */
    private static String difference(String path, @Nullable JsonElement recorded, @Nullable JsonElement now) {
        if (recorded instanceof JsonObject before && now instanceof JsonObject after) {
            return first(Stream.concat(before.keySet().stream(), after.keySet().stream())
                    .distinct()
                    .map(name -> difference(path + "." + name, before.get(name), after.get(name))));
        }
        if (recorded instanceof JsonArray before && now instanceof JsonArray after) {
            return first(IntStream.range(0, Math.max(before.size(), after.size()))
                    .mapToObj(index ->
                            difference(path + "[" + index + "]", element(before, index), element(after, index))));
        }
        String before = recorded == null ? "(nothing)" : Digests.canonical(recorded);
        String after = now == null ? "(nothing)" : Digests.canonical(now);
        int mismatch = Arrays.mismatch(before.toCharArray(), after.toCharArray());
        int start = Math.max(mismatch - SHOWN_CHARACTERS_MAX / 2, 0);
        return mismatch < 0 ? "" : " at " + path + "\n- " + excerpt(before, start) + "\n+ " + excerpt(after, start);
    }

    private static String first(Stream<String> differences) {
        return differences.filter(text -> !text.isEmpty()).findFirst().orElse("");
    }

    private static @Nullable JsonElement element(JsonArray array, int index) {
        return index < array.size() ? array.get(index) : null;
    }

    private static String excerpt(String text, int start) {
        int end = Math.min(start + SHOWN_CHARACTERS_MAX, text.length());
        return (start > 0 ? "..." : "") + text.substring(start, end) + (end < text.length() ? "..." : "");
    }
}
