package io.statehouse.raft.snapshot;

import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;

/** Cancels a stream of frames if the next frame does not arrive in time. */
public final class FrameTimeout implements Iterator<byte[]>, AutoCloseable {
    private final Iterator<byte[]> frames;
    private final ClientCall<byte[], byte[]> call;
    private final Duration stallMax;

    public FrameTimeout(Iterator<byte[]> frames, ClientCall<byte[], byte[]> call, Duration stallMax) {
        this.frames = frames;
        this.call = call;
        this.stallMax = stallMax;
    }

    @Override
    public boolean hasNext() {
        var arrival = new CompletableFuture<Void>();
        var _ = arrival.orTimeout(stallMax.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            call.cancel("nothing was received for " + stallMax.toMillis() + " ms", late);
            return null;
        });
        try {
            return frames.hasNext();
        } finally {
            arrival.complete(null);
        }
    }

    @Override
    public byte[] next() {
        return frames.next();
    }

    /** Cancels an unfinished stream, so that the sender releases its checkpoint at once. */
    @Override
    public void close() {
        call.cancel("the receiver stopped reading", null);
    }
}
