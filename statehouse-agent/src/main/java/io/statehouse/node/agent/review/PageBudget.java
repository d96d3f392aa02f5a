package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Bounds the time, the reads and the response of one page. Callers check it after each step, so every page makes progress. */
final class PageBudget {
    private static final Duration TIME = Duration.ofMillis(500);
    private static final long READ_BYTES_MAX = 8L << 20;

    /** A response is limited to 4 MiB, and a page ends after the item that exceeds this size. */
    private static final long RESPONSE_BYTES_MAX = 2L << 20;

    private final long endNanos;
    private long readBytes;
    private long responseBytes;

    PageBudget(MethodCall call) {
        this.endNanos = call.endOfWait(TIME.toMillis());
    }

    /** Parses an entry and counts its size. Returns an empty document if it has no value. */
    DocumentBuilder read(@Nullable StoredEntry entry) {
        if (entry == null || entry.value() == null) {
            return DocumentBuilder.empty();
        }
        readBytes += entry.value().length();
        return DocumentBuilder.parse(entry.value());
    }

    /** Counts the size of an item of the response, and returns the item. */
    <T extends Record> T respond(T item) {
        responseBytes += JsonWriter.write(ContractCodec.encode(item)).length();
        return item;
    }

    boolean isResponseFull() {
        return responseBytes > RESPONSE_BYTES_MAX;
    }

    boolean isSpent() {
        return isResponseFull() || readBytes > READ_BYTES_MAX || System.nanoTime() - endNanos > 0;
    }
}
