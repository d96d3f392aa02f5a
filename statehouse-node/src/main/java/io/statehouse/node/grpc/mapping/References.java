package io.statehouse.node.grpc.mapping;

import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the key ranges that values list in one of their fields; see GetStatesRequest.follow. */
final class References {
    private static final int RANGES_MAX = 100;

    /** Bounds the JSON that is parsed, which the response size does not if it holds only the starts of values. */
    private static final long PARSED_BYTES_MAX = 4L << 20;

    private final String field;
    private final List<Range> ranges = new ArrayList<>();
    private long parsedBytes;
    private boolean isComplete = true;

    /**
     * The keys of an agent that have a prefix and are not below {@code first}.
     *
     * @param last the highest key; null = no bound
     */
    record Range(
            Agent agent,
            String prefix,
            String first,
            @Nullable String last) {}

    /** Creates a collector for a field; with an empty name it collects nothing. */
    References(String field) {
        this.field = field;
    }

    void collect(Agent agent, @Nullable JsonBytes value) {
        if (field.isEmpty() || value == null || !isComplete) {
            return;
        }
        parsedBytes += value.length();
        if (value.isInParts() || parsedBytes > PARSED_BYTES_MAX) {
            isComplete = false;
        } else if (JsonGuard.stored(value) instanceof JsonNode.JsonObject object
                && object.members().get(field) instanceof JsonNode.JsonArray references) {
            references.items().forEach(reference -> add(range(agent, reference)));
        }
    }

    List<Range> ranges() {
        return ranges;
    }

    /** Returns false if references may have been left out. */
    boolean isComplete() {
        return isComplete;
    }

    private void add(@Nullable Range range) {
        if (range != null && ranges.size() < RANGES_MAX) {
            ranges.add(range);
        } else if (range != null) {
            isComplete = false;
        }
    }

    private static @Nullable Range range(Agent agent, JsonNode reference) {
        String prefix = name(reference);
        if (prefix != null) {
            return new Range(agent, prefix, prefix, null);
        }
        if (reference instanceof JsonNode.JsonArray pair && pair.items().size() == 2) {
            String first = name(pair.items().get(0));
            String last = name(pair.items().get(1));
            return first == null || last == null ? null : new Range(agent, commonPrefix(first, last), first, last);
        }
        return null;
    }

    /** Returns the text of a string, or null if no key can contain it. */
    private static @Nullable String name(JsonNode node) {
        return node instanceof JsonNode.JsonString text
                        && StandardCharsets.UTF_8.newEncoder().canEncode(text.value())
                ? text.value()
                : null;
    }

    private static String commonPrefix(String first, String last) {
        int length = 0;
        while (length < first.length()
                && length < last.length()
                && first.codePointAt(length) == last.codePointAt(length)) {
            length += Character.charCount(first.codePointAt(length));
        }
        return first.substring(0, length);
    }
}
