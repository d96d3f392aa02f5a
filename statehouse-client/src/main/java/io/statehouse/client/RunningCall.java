package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the attempts of one unary call. At most one attempt is in flight at a time. */
final class RunningCall<Q, R> {
    static final Metadata.Key<String> NO_FORWARD =
            Metadata.Key.of("statehouse-no-forward", Metadata.ASCII_STRING_MARSHALLER);

    private static final ClientInterceptor REQUEST_HINTS = Connections.sending(NO_FORWARD, "1");

    private final Failover failover;
    private final UnaryCall<Q, R> call;
    private final Duration timeout;
    private final AttemptTimeouts timeouts;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<R> result = new CompletableFuture<>();

    // Needs no lock: the end of each attempt happens-before the start of the next.
    private final Set<NodeAddress> followers = new HashSet<>();
    private long timedFromNanos = startNanos;
    private int attempts;
    private int attemptsBefore;
    private int rounds;
    private int hopsInRound;
    private boolean inDoubt;

    /** Whether the last attempt was shed as new work, so that the next one is charged to the retry budget. */
    private boolean wasShed;

    private boolean wasEverShed;
    private boolean hintFailed;
    private boolean hasReachedANode;
    private boolean hasNodeResponded;
    private boolean timedOutConnecting;
    private @Nullable AttemptFailure last;
    private @Nullable NodeAddress lastEndpoint;
    private volatile @Nullable ClientCall<Q, R> current;
    private volatile @Nullable CompletableFuture<?> upload;

    RunningCall(Failover failover, UnaryCall<Q, R> call, Duration timeout, Duration tryTimeout) {
        this.failover = failover;
        this.call = call;
        this.timeout = timeout;
        this.timeouts = failover.timeouts(firstTimeout(call, timeout, tryTimeout));
    }

    CompletableFuture<R> result() {
        return result;
    }

    void start() {
        UnaryCall.Shortcut<Q, R> shortcut = call.shortcut();
        if (shortcut != null) {
            shortcut.began();
        }
        var _ = result.whenComplete((response, failure) -> {
            if (shortcut != null) {
                shortcut.ended();
            }
            if (failure instanceof CancellationException) {
                cancelled(failure);
            }
        });
        failover.pace().noteCall();
        nextAttempt();
    }

    private void cancelled(Throwable cancellation) {
        reportEnd(inDoubt ? CallObserver.Outcome.UNKNOWN : CallObserver.Outcome.UNAVAILABLE);
        ClientCall<Q, R> running = current;
        if (running != null) {
            running.cancel("the caller cancelled", cancellation);
        }
        CompletableFuture<?> uploaded = upload;
        if (uploaded != null) {
            uploaded.cancel(true);
        }
    }

    private void nextAttempt() {
        Duration left = left();
        if (result.isDone()) {
            return;
        }
        if (failover.isClosed()) {
            giveUp("the client was closed");
        } else if (left.isNegative() || left.isZero()) {
            giveUp("no response within " + timeout.toMillis() + " ms");
        } else if (isUnreachable()) {
            giveUp("no node accepted a connection");
        } else if (attempts - attemptsBefore >= failover.retry().triesMax()) {
            giveUp("no response after " + attempts + " attempts");
        } else if (wasShed && !failover.pace().takeRetry(System.nanoTime())) {
            awaitRetryBudget(left);
        } else {
            attempt(left);
        }
    }

    /**
     * Gives up after half of the timeout, unless that would leave the outcome unknown. Calls that wait longer would keep the cluster
     * overloaded after the load has fallen.
     */
    private void awaitRetryBudget(Duration left) {
        if (!inDoubt && left.compareTo(timeout.dividedBy(2)) < 0) {
            giveUp("the cluster is overloaded");
        } else {
            retryAfter(failover.delay(Integer.MAX_VALUE));
        }
    }

    /**
     * Returns whether the connect timeout has passed and every endpoint was tried. After an attempt that timed out while
     * connecting, each is tried twice: in a new JVM on a busy machine, the first handshake can outlast an attempt.
     */
    private boolean isUnreachable() {
        return !hasReachedANode
                && attempts >= failover.leader().size() * (timedOutConnecting ? 2 : 1)
                && since(startNanos).compareTo(failover.connectTimeout()) >= 0;
    }

    /** A call that cannot be retried once sent gets at least half of its time. */
    private static Duration firstTimeout(UnaryCall<?, ?> call, Duration timeout, Duration tryTimeout) {
        Duration half = timeout.dividedBy(2);
        return call.repeating() == UnaryCall.Repeating.ONCE && half.compareTo(tryTimeout) > 0 ? half : tryTimeout;
    }

    private void attempt(Duration left) {
        attempts++;
        boolean wantsHints = call.route() == UnaryCall.Route.LEADER
                && !hintFailed
                && failover.leader().mayFollowHints();
        NodeAddress endpoint = pick();
        Duration time = timeouts.begin(endpoint, System.nanoTime(), left);
        var attempt = new Attempt(endpoint, wantsHints);
        UnaryCall.Shortcut<Q, R> shortcut = call.shortcut();
        try {
            // A leader-only request may use the multiplexed stream only while hints are in use, because that stream
            // returns a hint instead of forwarding.
            boolean mayShorten = wantsHints || call.route() != UnaryCall.Route.LEADER;
            if (mayShorten && shortcut != null && shortcut.take(endpoint, call.request(), time, attempt)) {
                return;
            }
            Channel channel = failover.connections().to(endpoint);
            if (wantsHints) {
                channel = ClientInterceptors.intercept(channel, REQUEST_HINTS);
            }
            CallOptions options = CallOptions.DEFAULT
                    .withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS)
                    .withStreamTracerFactory(attempt.sending);
            ClientCall<Q, R> running = channel.newCall(call.method(), failover.withListener(options, attempts == 1));
            current = running;
            ClientCalls.asyncUnaryCall(running, call.request(), attempt);
        } catch (IllegalStateException e) {
            attempt.onError(Status.UNAVAILABLE
                    .withDescription(e.getMessage())
                    .withCause(e)
                    .asRuntimeException());
        }
    }

    private NodeAddress pick() {
        NodeAddress only = call.only();
        if (only != null) {
            return only;
        }
        return call.route() == UnaryCall.Route.ANYONE || hintFailed
                ? failover.leader().anyone()
                : failover.leader().likelyLeader();
    }

    private void succeed(NodeAddress endpoint, boolean asLeader, R response) {
        if (result.isDone()) {
            return;
        }
        failover.onResponse(endpoint);
        timeouts.answered(System.nanoTime());
        refundRetry();
        if (asLeader) {
            failover.leader().leads(endpoint);
        }
        reportEnd(CallObserver.Outcome.OK);
        result.complete(response);
    }

    private void failed(NodeAddress endpoint, long sinceNanos, AttemptFailure verdict) {
        if (result.isDone()) {
            // The caller canceled the call, so do not count this as a failure of the node.
            return;
        }
        // Keep the previous failure for the error message if this attempt was cut short by the deadline, or if it found
        // a node down after another attempt found a misconfiguration.
        boolean isLessInformative = verdict.kind() == AttemptFailure.Kind.NOT_SENT
                && last != null
                && (verdict.status() == Status.Code.DEADLINE_EXCEEDED
                        || last.kind() == AttemptFailure.Kind.MISCONNECTED);
        if (!isLessInformative) {
            last = verdict;
            lastEndpoint = endpoint;
        }
        hasReachedANode |= verdict.hasReachedANode();
        hasNodeResponded |= verdict.isFromNode();
        timedOutConnecting |= !verdict.hasReachedANode() && verdict.status() == Status.Code.DEADLINE_EXCEEDED;
        if (verdict.isFromNode()) {
            failover.outages().onResponse(endpoint);
        } else {
            failover.outages().onNoResponse(endpoint, sinceNanos);
        }
        updatePace(verdict);
        switch (verdict.kind()) {
            case DECIDED -> end(verdict.refusal());
            case REFUSED -> refuse(verdict);
            case NOT_LEADER -> {
                follow(endpoint, verdict.hint());
                failOver(verdict);
            }
            case NOT_READY, OVERLOADED -> {
                if (verdict.kind() == AttemptFailure.Kind.NOT_READY) {
                    // Otherwise every hint at an unlisted leader would lead back to this endpoint.
                    followers.add(endpoint);
                }
                if (!verdict.isBusy()) {
                    failover.leader().forgetLeader(endpoint);
                }
                failOver(verdict);
            }
            case NOT_SENT, MISCONNECTED, IN_DOUBT -> {
                lose(endpoint);
                markInDoubt(verdict);
            }
        }
    }

    private void updatePace(AttemptFailure verdict) {
        switch (verdict.kind()) {
            case DECIDED, REFUSED -> refundRetry();
            case NOT_LEADER, NOT_READY, OVERLOADED -> timeouts.declined(System.nanoTime());
            case IN_DOUBT -> timeouts.lost(System.nanoTime());
            case NOT_SENT, MISCONNECTED -> {}
        }
        wasShed = verdict.isShed();
        if (wasShed && !wasEverShed) {
            wasEverShed = true;
            failover.pace().noteShed(result);
        }
    }

    private void refundRetry() {
        if (wasShed) {
            failover.pace().refundRetry();
        }
    }

    private void refuse(AttemptFailure verdict) {
        CompletableFuture<?> uploaded = uploadMissingParts(verdict);
        if (uploaded != null) {
            upload = uploaded;
            var _ = uploaded.whenComplete((done, failure) -> {
                if (failure == null) {
                    retryAfterUpload();
                } else if (!result.isDone()) {
                    failUpload(failure instanceof CompletionException ? failure.getCause() : failure);
                }
            });
        } else if (inDoubt) {
            // This attempt was refused, but an earlier one may have been applied.
            end(outcomeUnknown("refused on a retry (" + verdict.message() + ")", verdict.refusal()));
        } else {
            end(verdict.refusal());
        }
    }

    private @Nullable CompletableFuture<?> uploadMissingParts(AttemptFailure verdict) {
        UnaryCall.MissingPartsUpload remedy = call.upload();
        try {
            return remedy == null || result.isDone() ? null : remedy.upload(verdict);
        } catch (IllegalStateException e) {
            // The client was closed meanwhile.
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Retries with a fresh timeout after the missing parts were uploaded. An earlier attempt stays in doubt. */
    private void retryAfterUpload() {
        timedFromNanos = System.nanoTime();
        attemptsBefore = attempts;
        rounds = 0;
        hopsInRound = 0;
        nextAttempt();
    }

    private void failUpload(@Nullable Throwable failure) {
        if (!inDoubt && failure instanceof StatehouseException known) {
            end(known);
        } else {
            giveUp("the missing parts could not be sent: " + (failure == null ? "" : failure.getMessage()));
        }
    }

    private void follow(NodeAddress endpoint, @Nullable NodeAddress hint) {
        if (hint == null || hint.equals(endpoint)) {
            failover.leader().forgetLeader(endpoint);
        } else if (failover.outages().isLasting(hint)) {
            // This member still reaches the leader, so it can forward the request.
            failover.leader().forgetLeader(endpoint);
            hintFailed = true;
        } else {
            followers.add(endpoint);
            failover.leader().leads(failover.leader().nearest(hint, followers));
        }
    }

    private void lose(NodeAddress endpoint) {
        if (call.only() == null && failover.leader().failed(endpoint)) {
            hintFailed = true;
            failover.connections().drop(endpoint);
        }
    }

    private void markInDoubt(AttemptFailure verdict) {
        if (verdict.kind() == AttemptFailure.Kind.IN_DOUBT) {
            if (call.repeating() == UnaryCall.Repeating.ONCE) {
                giveUp("sent, and not retried because it might be applied twice");
                return;
            }
            inDoubt = call.repeating() == UnaryCall.Repeating.KEYED;
        }
        failOver(verdict);
    }

    // Each round tries every endpoint once without delay. The backoff grows between rounds.
    private void failOver(AttemptFailure verdict) {
        hopsInRound++;
        Duration requested = verdict.retryAfter();
        // Allow one extra hop, so that a client with a single endpoint follows a hint without delay.
        int hopsMax = call.only() == null ? failover.leader().size() + 1 : 1;
        if (hopsInRound < hopsMax && requested.isZero()) {
            nextAttempt();
            return;
        }
        hopsInRound = 0;
        // The server requests the same delay from all clients, so add jitter to spread their retries.
        retryAfter(requested.plus(failover.delay(rounds++)));
    }

    private void retryAfter(Duration wait) {
        Duration left = left();
        failover.retryAfter(wait.compareTo(left) < 0 ? wait : left, this::nextAttempt);
    }

    private void giveUp(String why) {
        boolean isMisconfigured = last != null && last.kind() == AttemptFailure.Kind.MISCONNECTED;
        end(
                inDoubt
                        ? outcomeUnknown(why, null)
                        : new StatehouseException.Unavailable(
                                describe(why), isMisconfigured, hasNodeResponded, wasShed));
    }

    private StatehouseException outcomeUnknown(String why, @Nullable Throwable refusal) {
        return new StatehouseException.OutcomeUnknown(String.valueOf(call.transactionId()), describe(why), refusal);
    }

    private String describe(String why) {
        return call.name() + ": " + why + " (" + attempts + " attempts"
                + (last == null || lastEndpoint == null ? "" : ", last attempt at " + lastEndpoint.describe(last))
                + ")";
    }

    private void end(StatehouseException failure) {
        reportEnd(
                failure instanceof StatehouseException.Refused
                        ? CallObserver.Outcome.REFUSED
                        : inDoubt ? CallObserver.Outcome.UNKNOWN : CallObserver.Outcome.UNAVAILABLE);
        result.completeExceptionally(failure);
    }

    private void reportEnd(CallObserver.Outcome outcome) {
        failover.report(observer -> observer.callEnded(call.name(), attempts, since(startNanos), outcome));
    }

    private Duration left() {
        return timeout.minus(since(timedFromNanos));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Receives the result of one attempt, exactly once. */
    private final class Attempt implements StreamObserver<R>, UnaryCall.ResponseListener<R> {
        private final NodeAddress endpoint;
        private final boolean asLeader;
        private final SendTracker sending = new SendTracker();
        private final long sinceNanos = System.nanoTime();
        private @Nullable R response;

        private Attempt(NodeAddress endpoint, boolean asLeader) {
            this.endpoint = endpoint;
            this.asLeader = asLeader;
        }

        @Override
        public void onNext(R value) {
            response = value;
        }

        @Override
        public void onCompleted() {
            R value = response;
            if (value == null) {
                onError(Status.INTERNAL
                        .withDescription("the response has no message")
                        .asRuntimeException());
                return;
            }
            onResponse(value);
        }

        @Override
        public void onError(Throwable failure) {
            failed(AttemptFailure.of(
                    Status.fromThrowable(failure), Status.trailersFromThrowable(failure), sending.isSent()));
        }

        @Override
        public void onResponse(R value) {
            report(CallObserver.Outcome.OK, Status.Code.OK);
            succeed(endpoint, asLeader, value);
        }

        @Override
        public void failed(AttemptFailure verdict) {
            report(verdict.outcome(), verdict.status());
            RunningCall.this.failed(endpoint, sinceNanos, verdict);
        }

        @Override
        public boolean isAwaited() {
            return call.isAwaited() && !failover.isObserved();
        }

        private void report(CallObserver.Outcome outcome, Status.Code status) {
            failover.report(observer -> observer.tryEnded(new CallObserver.Try(
                    call.name(), endpoint.toString(), attempts, since(sinceNanos), outcome, status.toString())));
        }
    }
}
