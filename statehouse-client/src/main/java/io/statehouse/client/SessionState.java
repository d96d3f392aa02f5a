package io.statehouse.client;

import io.statehouse.proto.agent.RunContract;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of an event session as computed by the default reducer. The server's {@code events.state} method returns
 * the same result.
 *
 * @param version the sequence number of the last event
 * @param data the latest payload of each event type
 * @param lastEventAt the timestamp of the last event, or null if there is none
 * @param eventCount the number of events
 * @param tokensIn the total input tokens of {@code llm_request} and {@code llm_response} events, and of a recorded
 *     run's failed model calls
 * @param tokensOut the total output tokens of those events
 * @param costUsd the exact total cost of those events, in US dollars
 * @param toolCalls the number of {@code tool_called} events
 * @param errors the number of events of type {@code "error"}
 */
public record SessionState(
        long version,
        Map<String, Json> data,
        @Nullable Instant lastEventAt,
        long eventCount,
        BigInteger tokensIn,
        BigInteger tokensOut,
        BigDecimal costUsd,
        long toolCalls,
        long errors) {
    /** The default reducer. */
    public static final Reducer<SessionState> REDUCER = new DefaultReducer();

    /** Creates an instance with immutable copies of the given collections. */
    public SessionState {
        data = Collections.unmodifiableMap(new TreeMap<>(data));
    }

    private static boolean isFailedModelCall(SessionEvent event) {
        return event.type().equals("error")
                && event.payload().text().startsWith("{")
                && event.payload().toMap().get("key") instanceof String key
                && key.startsWith(RunContract.MODEL_CALL_PREFIX);
    }

    private static final class DefaultReducer implements Reducer<SessionState> {
        @Override
        public SessionState initial() {
            return new SessionState(0, Map.of(), null, 0, BigInteger.ZERO, BigInteger.ZERO, BigDecimal.ZERO, 0, 0);
        }

        @Override
        public SessionState apply(SessionState state, SessionEvent event) {
            Map<String, Json> data = new TreeMap<>(state.data);
            data.put(event.type(), event.payload());
            boolean isLlm = event.type().equals("llm_request")
                    || event.type().equals("llm_response")
                    || isFailedModelCall(event);
            SessionEvent.Metadata metadata = event.metadata();
            return new SessionState(
                    event.sequenceNumber(),
                    data,
                    event.timestamp(),
                    state.eventCount + 1,
                    isLlm ? state.tokensIn.add(BigInteger.valueOf(metadata.tokensIn())) : state.tokensIn,
                    isLlm ? state.tokensOut.add(BigInteger.valueOf(metadata.tokensOut())) : state.tokensOut,
                    isLlm ? state.costUsd.add(metadata.costUsd()) : state.costUsd,
                    state.toolCalls + (event.type().equals("tool_called") ? 1 : 0),
                    state.errors + (event.type().equals("error") ? 1 : 0));
        }
    }
}
