package io.statehouse.node.grpc.stream;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.history.HistoryCursor;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Streams a replay with flow control: one page at a time, and only while the client is ready.
 *
 * <p>A paused client costs a cursor and gRPC's buffer, which exceeds the ready threshold by at most one page.
 * Cancellation stops the work at the next page. Each page is a separate task, so streams share the threads fairly.
 */
public final class ReplayStream {
    private final ServerCallStreamObserver<ReplayEvent> observer;
    private final EventMapper mapper;
    private final SerialTasks<HistoryCursor> steps;

    private volatile boolean isOver;

    public ReplayStream(ServerCallStreamObserver<ReplayEvent> observer, EventMapper mapper, Executor executor) {
        this.observer = observer;
        this.mapper = mapper;
        this.steps = new SerialTasks<>(executor, this::sendPage, this::fail);
    }

    /** Must be called before the call's handler returns. */
    public void start(CompletableFuture<HistoryCursor> opened) {
        observer.setOnCancelHandler(() -> isOver = true);
        steps.start(observer, opened);
    }

    /** Sends at most one page, and returns whether more can be sent immediately. */
    private boolean sendPage(HistoryCursor events) {
        if (isOver) {
            return false;
        }
        if (!events.isDone() && observer.isReady()) {
            events.advance(this::send);
        }
        if (isOver) {
            return false;
        }
        if (events.isDone()) {
            isOver = true;
            observer.onCompleted();
            return false;
        }
        return observer.isReady();
    }

    private void send(CommittedTransaction transaction) {
        for (ReplayEvent message : mapper.events(transaction)) {
            if (!isOver) {
                observer.onNext(message);
            }
        }
    }

    private void fail(Throwable failure) {
        if (!isOver) {
            isOver = true;
            observer.onError(StatusMapper.toStatus(failure));
        }
    }
}
