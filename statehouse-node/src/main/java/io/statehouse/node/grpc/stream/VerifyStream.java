package io.statehouse.node.grpc.stream;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.admin.VerifyService;
import io.statehouse.node.grpc.mapping.HistoryMapper;
import io.statehouse.proto.v1.VerifyResponse;
import io.statehouse.statemachine.proof.Verification;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs one verification, which holds a snapshot of the store and one of a few slots, and streams its progress. */
public final class VerifyStream extends HoldingStream<VerifyService.Run, VerifyResponse> {
    private final VerifyService.Run verifier;

    public VerifyStream(
            ServerCallStreamObserver<VerifyResponse> observer,
            VerifyService.Run verifier,
            Duration stallMax,
            Executor executor) {
        super(observer, stallMax, "the verification was not finished", executor);
        this.verifier = verifier;
    }

    public void start() {
        start(CompletableFuture.completedFuture(verifier));
    }

    @Override
    void step(VerifyService.Run from) {
        Verification.Progress progress = from.step();
        VerifyResponse message = HistoryMapper.progress(progress);
        if (progress.verdict() == null) {
            send(message);
        } else {
            finish(from, message);
        }
    }

    @Override
    void release(VerifyService.Run from) {
        from.close();
    }
}
