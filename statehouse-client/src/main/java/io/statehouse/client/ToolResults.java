package io.statehouse.client;

import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ToolContract;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Stores tool results that are too large for the record of a call under separate keys, and reads them back. */
final class ToolResults {

    /** How long the server keeps the record of a call unless its claim says otherwise. */
    private static final Duration DEFAULT_KEEP = Duration.ofDays(30);

    /** How much longer than its record a result lives. */
    private static final Duration MARGIN = Duration.ofDays(1);

    private final StatehouseClient client;
    private final UuidV7 ids;

    ToolResults(CallSender caller, UuidV7 ids) {
        // All timelines share the records of tool calls.
        this.client = new StatehouseClient(caller.onTimeline(0), ids, true);
        this.ids = ids;
    }

    /**
     * Returns the output to record: the result, or a reference to it; null for JSON null. The same result and transaction
     * ID give the same reference, so that the server recognizes a retry.
     *
     * @param transactionId the caller's transaction ID, or empty
     */
    @Nullable
    RawJson recorded(Json result, String transactionId) {
        return recorded(result, transactionId, DEFAULT_KEEP);
    }

    /** Returns the output to record for a call whose record is kept for {@code keep}. */
    @Nullable
    RawJson recorded(Json result, String transactionId, Duration keep) {
        Object plain = result.toJava();
        boolean isReference =
                plain instanceof Map<?, ?> map && map.keySet().equals(Set.of(ReservedKeys.RESULT_REFERENCE));
        if (!isReference && result.utf8Length() <= ToolContract.INLINE_RESULT_BYTES_MAX) {
            return plain == null ? null : Json.of(plain).raw();
        }
        String name = transactionId.isEmpty() ? ids.next() : nameOf(transactionId + result.text());
        StateKey key = StateKey.of(ReservedKeys.TOOL_RESULTS, name + "/0");
        try {
            client.commit(Commit.builder()
                    .put(key, Json.of(result.text()), keep.plus(MARGIN))
                    .build());
        } catch (StatehouseException.OutcomeUnknown e) {
            // This commit's ID says nothing about whether the outcome was recorded.
            throw new StatehouseException.Unavailable(String.valueOf(e.getMessage()), e);
        }
        return Json.of(Map.of(ReservedKeys.RESULT_REFERENCE, name)).raw();
    }

    private static String nameOf(String contents) {
        return UUID.nameUUIDFromBytes(contents.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Returns the result for a recorded output, fetching it if the server sent a reference. */
    Json whole(RawJson output) {
        Object recorded = Json.ofTrusted(output.text()).toJava();
        if (!(recorded instanceof Map<?, ?> map)
                || map.size() != 1
                || !(map.get(ReservedKeys.RESULT_REFERENCE) instanceof String name)) {
            return Json.of(recorded);
        }
        var text = new StringBuilder();
        client.scan(ReservedKeys.TOOL_RESULTS, name + "/")
                .forEach(piece -> text.append(piece.require().stringValue()));
        return Json.parse(text.toString());
    }
}
