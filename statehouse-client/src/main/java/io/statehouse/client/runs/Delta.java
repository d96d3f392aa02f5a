package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The message digests of a request, encoded against those of an earlier one.
 *
 * @param pieces slices {@code [from, to)} of the base, and literal digests
 * @param literals the positions of the literals in the request
 */
record Delta(JsonArray pieces, List<Integer> literals) {
    /** @param isLastNew whether the last message is a literal even if the base holds an equal one */
    static Delta of(List<String> base, List<String> digests, boolean isLastNew) {
        Map<String, TreeSet<Integer>> positions = new HashMap<>();
        for (int index = 0; index < base.size(); index++) {
            positions
                    .computeIfAbsent(base.get(index), digest -> new TreeSet<>())
                    .add(index);
        }
        var pieces = new JsonArray();
        List<Integer> literals = new ArrayList<>();
        JsonArray slice = null;
        int cursor = 0;
        for (int index = 0; index < digests.size(); index++) {
            TreeSet<Integer> known = positions.get(digests.get(index));
            Integer found = known == null ? null : known.ceiling(cursor);
            if (found == null || (isLastNew && index == digests.size() - 1)) {
                pieces.add(digests.get(index));
                literals.add(index);
                slice = null;
                continue;
            }
            if (slice == null || found != cursor) {
                slice = Trees.of(List.of(found, found)).getAsJsonArray();
                pieces.add(slice);
            }
            cursor = found + 1;
            slice.set(1, new JsonPrimitive(cursor));
        }
        return new Delta(pieces, literals);
    }

    /** Reverses {@link #of}. */
    static List<String> expand(List<String> base, JsonArray pieces) {
        List<String> digests = new ArrayList<>();
        for (JsonElement piece : pieces) {
            if (piece instanceof JsonArray slice) {
                int end = Math.min(slice.get(1).getAsInt(), base.size());
                digests.addAll(base.subList(Math.min(slice.get(0).getAsInt(), end), end));
            } else {
                digests.add(piece.getAsString());
            }
        }
        return digests;
    }

    /**
     * Returns the positions of the messages that the user has just sent: the last run of literal user messages. Literals
     * that precede all retained messages are a summary or injected context, not input.
     */
    List<Integer> userInput(List<String> roles) {
        int leading = 0;
        while (leading < literals.size() && literals.get(leading) == leading) {
            leading++;
        }
        List<Integer> run = new ArrayList<>();
        for (int position : leading == roles.size() ? literals : literals.subList(leading, literals.size())) {
            if (roles.get(position).equals("user")) {
                if (!run.contains(position - 1)) {
                    run.clear();
                }
                run.add(position);
            }
        }
        return run;
    }
}
