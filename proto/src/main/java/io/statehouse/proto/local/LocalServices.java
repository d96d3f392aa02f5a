package io.statehouse.proto.local;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The services that a node offers directly, without a transport, to clients in the same JVM. Only unary calls with
 * non-blocking handlers are offered.
 *
 * <p>The registry is static because a client knows only a node's address.
 */
public final class LocalServices implements AutoCloseable {
    private static final Map<String, LocalServices> OFFERED = new ConcurrentHashMap<>();

    private final String address;
    private final List<ServerServiceDefinition> services;
    /**
     * The contexts of in-flight calls, which are canceled when the node closes. This field and those below are guarded
     * by this. The contexts have no common cancelable parent, because a gRPC context retains its children's listeners
     * until it ends, and so would leak every call.
     */
    private final Set<Context.CancellableContext> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean isWithdrawn;

    private LocalServices(String address, List<ServerServiceDefinition> services) {
        this.address = address;
        this.services = services;
    }

    /** Registers services under a node's address. */
    public static LocalServices offer(String address, List<ServerServiceDefinition> services) {
        LocalServices offered = new LocalServices(address, List.copyOf(services));
        OFFERED.put(address, offered);
        return offered;
    }

    /** Returns the services of the node at an address, or null if there are none. */
    public static @Nullable LocalServices at(String address) {
        return OFFERED.get(address);
    }

    /** Returns the handler of a method, or null if the method must be called through a transport. */
    @SuppressWarnings("unchecked") // the full name determines the request and response types
    public <Q, R> @Nullable ServerMethodDefinition<Q, R> find(MethodDescriptor<Q, R> method) {
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            for (ServerServiceDefinition service : services) {
                ServerMethodDefinition<?, ?> found = service.getMethod(method.getFullMethodName());
                if (found != null) {
                    return (ServerMethodDefinition<Q, R>) found;
                }
            }
        }
        return null;
    }

    /** Registers a call, to be canceled when the node closes. Returns false if the call must not start. */
    public synchronized boolean began(Context.CancellableContext call) {
        return !isWithdrawn && inFlight.add(call);
    }

    /** Unregisters a finished call. */
    public synchronized void ended(Context.CancellableContext call) {
        inFlight.remove(call);
        notifyAll();
    }

    /** Unregisters the services, so that no new call can start. */
    public void withdraw() {
        OFFERED.remove(address, this);
        synchronized (this) {
            isWithdrawn = true;
        }
    }

    /** Waits until no call is in flight. Returns false on timeout. */
    public synchronized boolean awaitEnd(long nanosMax) throws InterruptedException {
        long end = System.nanoTime() + nanosMax;
        for (long left = nanosMax; !inFlight.isEmpty(); left = end - System.nanoTime()) {
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Withdraws the services and cancels the calls in flight. */
    @Override
    public void close() {
        withdraw();
        List<Context.CancellableContext> cutOff;
        synchronized (this) {
            cutOff = List.copyOf(inFlight);
        }
        cutOff.forEach(call -> call.cancel(new IllegalStateException("the node was closed")));
    }
}
