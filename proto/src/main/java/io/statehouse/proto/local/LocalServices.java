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

/**
 * What a node lets the clients in its own JVM call with no transport between them: calls with one request and one answer, whose
 * handlers wait for nothing on the thread of their caller.
 *
 * <p>The registry is static because a client knows a node by its address alone.
 */
public final class LocalServices implements AutoCloseable {
    private static final Map<String, LocalServices> OFFERED = new ConcurrentHashMap<>();

    private final String address;
    private final List<ServerServiceDefinition> services;
    /**
     * The contexts of the calls under way, which are cancelled when the node closes. Guarded by this, as all below. They have no common
     * parent for that: a context of gRPC keeps what its children listen to it for until it ends itself, so it would keep every call.
     */
    private final Set<Context.CancellableContext> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean isWithdrawn;

    private LocalServices(String address, List<ServerServiceDefinition> services) {
        this.address = address;
        this.services = services;
    }

    /** Offers services under the name that the address of a node is. */
    public static LocalServices offer(String address, List<ServerServiceDefinition> services) {
        LocalServices offered = new LocalServices(address, List.copyOf(services));
        OFFERED.put(address, offered);
        return offered;
    }

    /** What the node of that address offers; null = nothing. */
    public static LocalServices at(String address) {
        return OFFERED.get(address);
    }

    /** How a method is answered; null = it is to be called through a transport. */
    @SuppressWarnings("unchecked") // a full name is that of one method, with one type of request and one of answer
    public <Q, R> ServerMethodDefinition<Q, R> find(MethodDescriptor<Q, R> method) {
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

    /** A call begins, whose context is cancelled when the node closes; false = it comes too late and must not be made. */
    public synchronized boolean began(Context.CancellableContext call) {
        return !isWithdrawn && inFlight.add(call);
    }

    /** A call that had begun has ended. */
    public synchronized void ended(Context.CancellableContext call) {
        inFlight.remove(call);
        notifyAll();
    }

    /** Lets no other call begin. */
    public void withdraw() {
        OFFERED.remove(address, this);
        synchronized (this) {
            isWithdrawn = true;
        }
    }

    /** Waits until no call is under way; false when the time is over before. */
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

    /** Withdraws it, and ends the calls that are still under way. */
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
