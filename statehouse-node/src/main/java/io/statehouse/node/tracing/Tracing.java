package io.statehouse.node.tracing;

import io.opentelemetry.api.trace.Span;
import io.statehouse.node.caller.Trace;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Assigns each call its caller's trace or a new one, and a span if spans are exported. */
public final class Tracing implements AutoCloseable {
    private static final long MIX_FIRST = 0xbf58476d1ce4e5b9L;
    private static final long MIX_SECOND = 0x94d049bb133111ebL;
    private static final int SHIFT_FIRST = 30;
    private static final int SHIFT_SECOND = 27;
    private static final int SHIFT_THIRD = 31;

    private final long node;
    private final AtomicLong next;
    private final @Nullable SpanExport export;

    /**
     * Creates the tracer, with an optional span export.
     *
     * @param random used only for seeding; this node's trace ids are then derived from a counter
     */
    public Tracing(RandomGenerator random, @Nullable SpanExport export) {
        this.node = random.nextLong() | 1;
        this.next = new AtomicLong(random.nextLong());
        this.export = export;
    }

    /**
     * A call being served.
     *
     * @param trace identifies the call and all work done for it
     */
    public record Served(Trace trace, @Nullable Span span) {
        /** Ends the span, if there is one, with the name of a gRPC status. */
        public void end(String status) {
            if (span != null) {
                SpanExport.end(span, status);
            }
        }
    }

    /**
     * Starts tracing a call.
     *
     * @param rpc the full method name
     * @param traceparent the traceparent header; null if it is absent
     */
    public Served begin(String rpc, @Nullable String traceparent) {
        Trace sent = Trace.parse(traceparent);
        if (export == null) {
            return new Served(sent == null ? fresh() : sent, null);
        }
        Span span = export.begin(rpc, sent);
        return new Served(SpanExport.trace(span), span);
    }

    private Trace fresh() {
        long id = mixed(next.incrementAndGet());
        return new Trace(node, id, id | 1, false);
    }

    /**
     * Mixes a counter's bits, as SplittableRandom does, so that a collector that samples by an id's low bits gets an
     * unbiased sample. With any fixed increment, kinds of calls that alternate would each have their own low bits.
     */
    private static long mixed(long count) {
        long mixed = (count ^ (count >>> SHIFT_FIRST)) * MIX_FIRST;
        mixed = (mixed ^ (mixed >>> SHIFT_SECOND)) * MIX_SECOND;
        return mixed ^ (mixed >>> SHIFT_THIRD);
    }

    @Override
    public void close() {
        if (export != null) {
            export.close();
        }
    }
}
