package io.statehouse.client;

import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Describes a unary call and how to route and retry it.
 *
 * @param repeating the effect of sending the request twice
 * @param route the node to try first
 * @param transactionId the id to report if the outcome is unknown; set for keyed calls
 * @param only the only endpoint to use, or null to follow the route
 * @param shortcut an alternative transport to the same node, or null
 * @param upload uploads missing parts after a refusal, before the retry; null if the call has no parts
 * @param isAwaited whether a thread only blocks on the response, with no application callbacks attached
 */
record UnaryCall<Q, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        Repeating repeating,
        Route route,
        @Nullable String transactionId,
        @Nullable NodeAddress only,
        @Nullable Shortcut<Q, R> shortcut,
        @Nullable MissingPartsUpload upload,
        boolean isAwaited) {
    /** Sends an attempt by other means than a unary call. */
    interface Shortcut<Q, R> {
        /** Records the start of a call that may use this shortcut. */
        void began();

        /** Records the end of such a call, whatever its outcome. */
        void ended();

        /** Sends an attempt and notifies the listener once. Returns false if it declines; it then never notifies. */
        boolean take(NodeAddress endpoint, Q request, Duration time, ResponseListener<R> listener);
    }

    /** Uploads the parts that the server reports missing. */
    @FunctionalInterface
    interface MissingPartsUpload {
        /** Returns a future that completes when the call can be retried, or null if an upload would not help. */
        @Nullable
        CompletableFuture<?> upload(AttemptFailure refusal);
    }

    /** Receives the result of one attempt. */
    interface ResponseListener<R> {
        void onResponse(R response);

        void failed(AttemptFailure verdict);

        /** Returns whether the I/O thread may deliver the response: handling is short and runs no application code. */
        default boolean isAwaited() {
            return false;
        }
    }

    /** The effect of sending a request twice. */
    enum Repeating {
        /** Harmless: the repetition changes nothing. */
        READ,
        /** The server deduplicates the request by its transaction id. */
        KEYED,
        /** The request would be applied twice, so it is not retried once sent. */
        ONCE
    }

    /** The node to try first. */
    enum Route {
        /** The leader. Another node responds with a leader hint instead of forwarding. */
        LEADER,
        /** The leader if it is known, which saves a hop; otherwise any node. */
        LIKELY_LEADER,
        /** Any node, in round-robin order. */
        ANYONE
    }

    static <Q, R> UnaryCall<Q, R> of(MethodDescriptor<Q, R> method, Q request, Repeating repeating, Route route) {
        return new UnaryCall<>(method, request, repeating, route, null, null, null, null, false);
    }

    UnaryCall<Q, R> named(String id) {
        return new UnaryCall<>(method, request, repeating, route, id, only, shortcut, upload, isAwaited);
    }

    UnaryCall<Q, R> onlyTo(@Nullable NodeAddress endpoint) {
        return new UnaryCall<>(method, request, repeating, route, transactionId, endpoint, shortcut, upload, isAwaited);
    }

    UnaryCall<Q, R> by(Shortcut<Q, R> way, boolean awaited) {
        return new UnaryCall<>(method, request, repeating, route, transactionId, only, way, upload, awaited);
    }

    UnaryCall<Q, R> withUpload(MissingPartsUpload partsUpload) {
        return new UnaryCall<>(
                method, request, repeating, route, transactionId, only, shortcut, partsUpload, isAwaited);
    }

    String name() {
        return String.valueOf(method.getBareMethodName());
    }
}
