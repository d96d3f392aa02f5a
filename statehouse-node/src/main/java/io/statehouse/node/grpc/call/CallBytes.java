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
 * Charges a caller for the memory of one call: requests from their first byte, and responses until the caller has
 * consumed them. Small messages are not charged, because the limit on calls bounds them.
 */
public final class CallBytes extends ServerStreamTracer {
    static final int SMALL = 4 << 10;

    private static final Context.Key<CallBytes> KEY = Context.key("statehouse-call-bytes");

    private final NodeLimiters shares;

    // This field and all below are guarded by this.
    private @Nullable String account;
    private FairShareLimiter requests;
    private Consumer<ServiceException> refusing = refusal -> {};
    /** True once the call has been answered and its requests are no longer processed. */
    private boolean hasResponded;

    /** True once the caller has received everything or has disconnected. */
    private boolean isOver;

    private long received;

    /** True once a complete request has arrived. */
    private boolean hasRequest;

    /** Bytes received so far of the current request; the next field is the part already charged. */
    private long coming;

    private long comingCharged;

    /** The charge for each complete request that has not yet been passed to the handler. */
    private final ArrayDeque<Long> complete = new ArrayDeque<>(1);

    private long requestsCharged;
    private long responsesCharged;

    /** Bytes of responses queued in a stream; the next field is the part already charged. */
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

    /** Returns the instance for the current call, or null if the call did not arrive over a connection. */
    public static @Nullable CallBytes current() {
        return KEY.get();
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    /**
     * Starts charging the caller, once it has been identified.
     *
     * @param isOfMany whether the call streams requests; its handler then takes over the charge for each one
     * @param refused receives the reason why the call must end, on a connection thread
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

    /** Releases the charge for the oldest request, which the stream's handler now holds and charges for itself. */
    synchronized void handedOver() {
        Long charged = complete.poll();
        if (charged != null && charged > 0 && requestsCharged >= charged) {
            release(requests, charged);
            requestsCharged -= charged;
        }
    }

    /** Releases the charge for the call's requests, which are not retained once the call is answered. */
    synchronized void onResponse() {
        release(requests, requestsCharged);
        requestsCharged = 0;
        complete.clear();
        comingCharged = 0;
        hasResponded = true;
    }

    /**
     * Charges for a response that is being sent.
     *
     * @throws ServiceException if the caller has too many unconsumed responses and this one may be refused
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

    /** Releases the charge for all responses sent so far, which the caller has consumed. */
    synchronized void taken() {
        release(shares.responseBytes(), responsesCharged);
        responsesCharged = 0;
    }

    /** Adjusts the charge for a stream's queued, unsent responses by a positive or negative number of bytes. */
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

    /** Throws if the caller has too many unconsumed responses. */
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
