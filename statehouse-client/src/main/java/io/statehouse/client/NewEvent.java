package io.statehouse.client;

import io.statehouse.proto.agent.EventContract.AppendEvent;
import io.statehouse.proto.agent.RawJson;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An event for {@link Sessions#append(String, NewEvent)}. Instances are immutable: each method returns a modified copy. */
public final class NewEvent {
    private final String type;
    private final Json payload;
    private final Map<String, RawJson> metadata;
    private final @Nullable Long expectedSequence;
    private final @Nullable Lease fence;
    private final String transactionId;

    private NewEvent(
            String type,
            Json payload,
            Map<String, RawJson> metadata,
            @Nullable Long expectedSequence,
            @Nullable Lease fence,
            String transactionId) {
        this.type = type;
        this.payload = payload;
        this.metadata = metadata;
        this.expectedSequence = expectedSequence;
        this.fence = fence;
        this.transactionId = transactionId;
    }

    /**
     * {@return an event without metadata or conditions}
     *
     * @param type the event type; {@code llm_request} and {@code llm_response} events count toward tokens and cost
     * @param payload any value that {@link Json#of} accepts, up to 64 MiB
     */
    public static NewEvent of(String type, @Nullable Object payload) {
        return new NewEvent(type, Json.of(payload), Map.of(), null, null, "");
    }

    /**
     * {@return a copy with token counts}
     *
     * @param in the input tokens
     * @param out the output tokens
     */
    public NewEvent tokens(long in, long out) {
        return with("tokens_in", in).with("tokens_out", out);
    }

    /**
     * {@return a copy with a cost}
     *
     * @param usd the exact cost, in US dollars
     */
    public NewEvent cost(BigDecimal usd) {
        return with("cost_usd", usd);
    }

    /**
     * {@return a copy attributed to a model}
     *
     * @param name the model's name
     */
    public NewEvent model(String name) {
        return with("model", name);
    }

    /**
     * {@return a copy attributed to a tool}
     *
     * @param name the tool's name
     */
    public NewEvent tool(String name) {
        return with("tool_name", name);
    }

    /**
     * {@return a copy attributed to a worker}
     *
     * @param name the worker's name
     */
    public NewEvent worker(String name) {
        return with("worker_id", name);
    }

    /**
     * {@return a copy with a duration}
     *
     * @param duration how long the step took; stored in milliseconds
     */
    public NewEvent duration(Duration duration) {
        return with("duration_ms", duration.toMillis());
    }

    /**
     * {@return a copy with additional metadata}
     *
     * @param values the name-value pairs, which replace any given earlier
     */
    public NewEvent extra(Map<String, String> values) {
        // Sorted, because a retry in another process must send the same text.
        return with("extra", new TreeMap<>(values));
    }

    /**
     * {@return a copy that is refused with {@code CONFLICT} unless the session's last event has the given sequence
     * number}
     *
     * @param sequenceNumber the number of the last event, or 0 for an empty session
     */
    public NewEvent after(long sequenceNumber) {
        return new NewEvent(type, payload, metadata, sequenceNumber, fence, transactionId);
    }

    /**
     * {@return a copy that is refused with {@code FENCED} unless the lease is still held}
     *
     * @param lease a lease, such as the one from {@link Sessions#openWriter}
     */
    public NewEvent fence(Lease lease) {
        return new NewEvent(type, payload, metadata, expectedSequence, lease, transactionId);
    }

    /**
     * {@return a copy with the given transaction ID} A retry with the same ID, even after a crash, does not append the
     * event twice.
     *
     * @param id the transaction ID
     */
    public NewEvent transactionId(String id) {
        return new NewEvent(type, payload, metadata, expectedSequence, fence, id);
    }

    String transactionId() {
        return transactionId;
    }

    AppendEvent request(String sessionId) {
        return new AppendEvent(
                sessionId,
                type,
                payload.raw(),
                metadata,
                expectedSequence,
                fence == null ? null : fence.fences(),
                null);
    }

    private NewEvent with(String name, Object value) {
        Map<String, RawJson> changed = new LinkedHashMap<>(metadata);
        changed.put(name, Json.of(value).raw());
        return new NewEvent(type, payload, changed, expectedSequence, fence, transactionId);
    }
}
