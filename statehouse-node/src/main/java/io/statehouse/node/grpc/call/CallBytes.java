package io.statehouse.node.grpc.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.limit.NodeLimiters;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges a caller for the memory of one call: for its requests from their first byte on, and for its answers until the caller
 * has taken them. Small messages are not charged; the number of calls bounds them.
 */
public final class CallBytes extends ServerStreamTracer {
    static final int SMALL = 4 << 10;

    private static final Context.Key<CallBytes> KEY = Context.key("statehouse-call-bytes");

    private final NodeLimiters shares;

    // Guarded by this, as all below.
    private @Nullable String account;
    private FairShareLimiter requests;
    private Consumer<ServiceException> refusing = refusal -> {};
    /** Requests are not worked on any more. */
    private boolean hasResponded;

    /** The caller has all, or has gone. */
    private boolean isOver;

    private long received;

    /** A whole request has come. */
    private boolean hasRequest;

    /** Bytes of the request that is just coming, and what of them is charged. */
    private long coming;

    private long comingCharged;

    /** What is charged for each request that has come and was not handed to its handler yet. */
    private final ArrayDeque<Long> complete = new ArrayDeque<>(1);

    private long requestsCharged;
    private long responsesCharged;

    /** Bytes of answers that a stream has ready, and what of them is charged. */
    private long waiting;

    private long waitingCharged;

    private CallBytes(NodeLimiters shares) {
        this.shares = shares;
        this.requests = shares.requestBytes();
    }

    public static ServerStreamTracer.Factory factory(NodeLimiters shares) {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallBytes(shares);
            }
        };
    }

    /** That of the call which the current context belongs to; null when it came without a connection. */
    public static @Nullable CallBytes current() {
        return KEY.get();
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    /**
     * The caller is known from now on.
     *
     * @param isOfMany whether the call has many requests, for which its handler charges once it has them
     * @param refused hears why the call must end, on a thread of the connection
     */
    synchronized void chargeTo(String caller, boolean isOfMany, Consumer<ServiceException> refused) {
        account = caller;
        requests = isOfMany ? shares.streamedBytes() : shares.requestBytes();
        refusing = refused;
        chargeComing();
    }

    @Override
    public synchronized void inboundWireSize(long bytes) {
        received += bytes;
        coming += bytes;
        chargeComing();
    }

    private void chargeComing() {
        if (coming <= SMALL || account == null || hasResponded) {
            return;
        }
        long more = coming - comingCharged;
        try {
            requests.take(account, more);
            comingCharged += more;
            requestsCharged += more;
        } catch (ServiceException refusal) {
            refusing.accept(refusal);
        }
    }

    @Override
    public synchronized void inboundMessageRead(int number, long wireBytes, long bytes) {
        hasRequest = true;
        complete.add(comingCharged);
        coming = 0;
        comingCharged = 0;
    }

    synchronized long received() {
        return received;
    }

    synchronized boolean hasRequest() {
        return hasRequest;
    }

    /** A stream's handler has the oldest request now, and charges for it itself. */
    synchronized void handedOver() {
        Long charged = complete.poll();
        if (charged != null && charged > 0 && requestsCharged >= charged) {
            release(requests, charged);
            requestsCharged -= charged;
        }
    }

    /** The call is answered: nothing is kept of its requests. */
    synchronized void onResponse() {
        release(requests, requestsCharged);
        requestsCharged = 0;
        complete.clear();
        comingCharged = 0;
        hasResponded = true;
    }

    /**
     * An answer is sent.
     *
     * @throws ServiceException when the caller has too many that it does not take, and this one may be refused
     */
    synchronized void onResponding(long bytes, boolean mayRefuse) {
        if (bytes <= SMALL || account == null || isOver) {
            return;
        }
        if (mayRefuse) {
            shares.responseBytes().take(account, bytes);
        } else {
            shares.responseBytes().add(account, bytes);
        }
        responsesCharged += bytes;
    }

    /** The caller has taken all answers so far. */
    synchronized void taken() {
        release(shares.responseBytes(), responsesCharged);
        responsesCharged = 0;
    }

    /** A stream has more answers ready that are not sent yet, or, with a negative number, fewer. */
    public synchronized void waiting(long change) {
        if (account == null || isOver) {
            return;
        }
        waiting += change;
        long charged = waiting <= SMALL ? 0 : waiting;
        if (charged > waitingCharged) {
            shares.responseBytes().add(account, charged - waitingCharged);
        } else {
            release(shares.responseBytes(), waitingCharged - charged);
        }
        waitingCharged = charged;
    }

    /** Refuses a caller who does not take its answers. */
    public synchronized void requireRoom() {
        if (account != null) {
            shares.responseBytes().requireRoom(account);
        }
    }

    @Override
    public synchronized void streamClosed(Status status) {
        onResponse();
        taken();
        waiting(-waiting);
        isOver = true;
    }

    private void release(FairShareLimiter of, long bytes) {
        if (account != null && bytes > 0) {
            of.release(account, bytes);
        }
    }
}
