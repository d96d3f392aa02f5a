package io.statehouse.client;

import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One unary call, wherever it will be answered.
 *
 * @param repeating what sending it twice means
 * @param route who is asked
 * @param transactionId the id a doubtful outcome is named by; set when keyed
 * @param only the one endpoint that is asked; null = the endpoint that the route names
 * @param shortcut another way to the same node; null = there is none
 * @param upload what is done about a refusal before the call is sent again; null = nothing
 * @param isAwaited whether a thread only waits for the answer, and nothing of the caller's own follows it
 */
record UnaryCall<Q, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        Repeating repeating,
        Route route,
        @Nullable String transactionId,
        @Nullable NodeAddress only,
        @Nullable Shortcut<Q, R> shortcut,
        @Nullable Mending upload,
        boolean isAwaited) {
    /** A way to send one try that is not a call of its own. */
    interface Shortcut<Q, R> {
        /** A call begins that may come this way. */
        void began();

        /** Such a call has ended, however it has. */
        void ended();

        /** Takes a try, and tells the hearer once how it ended; false = it does not, and never will. */
        boolean take(NodeAddress endpoint, Q request, Duration time, ResponseListener<R> listener);
    }

    /** Sends the server what it says that a call lacks. */
    @FunctionalInterface
    interface Mending {
        /** Completes when the call may be sent again; null = nothing helps against this refusal. */
        @Nullable
        CompletableFuture<?> upload(AttemptFailure refusal);
    }

    /** Hears how one try ends. */
    interface ResponseListener<R> {
        void onResponse(R response);

        void failed(AttemptFailure verdict);

        /** Whether the thread of the connection may tell of an answer: what follows is short, and no code of the caller's. */
        default boolean isAwaited() {
            return false;
        }
    }

    /** What sending a call twice means. */
    enum Repeating {
        /** It changes nothing. */
        READ,
        /** The server knows it again by its transaction id. */
        KEYED,
        /** It would be done twice. */
        ONCE
    }

    /** Who is asked first. */
    enum Route {
        /** The leader; another node names it instead of forwarding. */
        LEADER,
        /** The leader if it is known, since it answers with one hop less; anyone otherwise. */
        LIKELY_LEADER,
        /** All in turn. */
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

    UnaryCall<Q, R> withUpload(Mending deed) {
        return new UnaryCall<>(method, request, repeating, route, transactionId, only, shortcut, deed, isAwaited);
    }

    String name() {
        return String.valueOf(method.getBareMethodName());
    }
}
