package io.statehouse.raft.disk;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.ConnectionFailure;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Listening;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.MemberCalls;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.NodeCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity RPC between members, on the Raft port.
 *
 * <p>It must be served before Ratis starts, because Ratis must not start until every peer has responded. A forming node
 * therefore binds the Raft port itself and later releases it to Ratis, whose server hosts the same service. The port is
 * closed in between, and peers retry.
 */
final class IdentityLink implements IdentityProbe {
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(IdentityLink.class);
    /** Consecutive closed connections before a warning. Handing the port over to Ratis may close a few. */
    static final int CLOSINGS_MIN = 10;

    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    private static final Duration PORT_FREE_TIMEOUT = Duration.ofSeconds(5);

    private static final String SERVICE = NodeCheck.IDENTITY_SERVICE;
    private static final MethodDescriptor<byte[], byte[]> WHO =
            MemberCalls.method(SERVICE, "Who", MethodDescriptor.MethodType.UNARY);

    private final MemberTls tls;

    /** The last configuration mismatch logged for each member, or an empty string if there is none. */
    private final Map<String, String> lastWarnings = new ConcurrentHashMap<>();

    /** For each member, the number of consecutive connections that it closed immediately. */
    private final Map<String, Integer> closed = new ConcurrentHashMap<>();

    IdentityLink(MemberTls tls) {
        this.tls = tls;
    }

    /** Returns a service that responds with the supplier's current value. */
    static ServerServiceDefinition service(Supplier<byte[]> response) {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(WHO, ServerCalls.asyncUnaryCall((request, reply) -> {
                    reply.onNext(response.get());
                    reply.onCompleted();
                }))
                .build();
    }

    /** The server that holds the Raft port during cluster formation. */
    static final class FormingPort implements AutoCloseable {
        private final Server server;
        private final HostPort address;

        private FormingPort(Server server, HostPort address) {
            this.address = address;
            this.server = server;
        }

        static FormingPort open(
                Member self, MemberTls tls, Supplier<byte[]> response, ServerServiceDefinition... others) {
            try {
                return new FormingPort(
                        tls.server(HostPort.parse(self.raftAddress()).resolve())
                                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                                .addService(service(response))
                                .addServices(List.of(others))
                                .build()
                                .start(),
                        HostPort.parse(self.raftAddress()));
            } catch (IOException e) {
                throw new StartRefusedException(
                        ExitCode.ALREADY_RUNNING,
                        "cannot listen on the Raft address " + self.raftAddress() + " of " + self.id()
                                + ": is another process using the port?",
                        e);
            }
        }

        int number() {
            return server.getPort();
        }

        @Override
        public void close() {
            server.shutdownNow();
            try {
                // Termination also waits for accepted connections, which do not keep Ratis from listening.
                if (!server.awaitTermination(PORT_FREE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        && Listening.at(address) == Listening.PORT_IN_USE) {
                    throw new StartRefusedException(
                            ExitCode.ALREADY_RUNNING,
                            "the Raft port was not released within " + PORT_FREE_TIMEOUT.toSeconds() + " s");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Logs a connection failure that indicates a configuration mismatch. Ignores members that are not up yet. */
    private void warnOnce(Member peer, Status status) {
        boolean isClosed = ConnectionFailure.isClosedAtOnce(status);
        int closings = isClosed ? closed.merge(peer.id(), 1, Integer::sum) : 0;
        if (!isClosed) {
            closed.remove(peer.id());
        }
        boolean isMisconfigured = ConnectionFailure.isMisconfigured(status) || closings >= CLOSINGS_MIN;
        String complaint = isMisconfigured ? ConnectionFailure.describe(peer, status) : "";
        if (!complaint.equals(lastWarnings.put(peer.id(), complaint)) && isMisconfigured) {
            LOG.warn("{}", complaint);
        }
    }

    @Override
    public IdentityText.@Nullable Response query(Member peer) {
        try {
            return call(peer);
        } catch (StatusRuntimeException e) {
            warnOnce(peer, e.getStatus());
            return null;
        }
    }

    /**
     * Requests the identity of a joining node, which may still be starting.
     *
     * @throws LogException.ChangeRefused if the node does not report a cluster; the reason indicates whether a retry
     *     may succeed
     */
    NodeIdentity queryNewcomer(Member newcomer) {
        try {
            NodeIdentity identity = call(newcomer).identity();
            // After a refused first start, a node stays in FORMING until it learns that the others are running.
            if (identity.state() == NodeIdentity.State.FORMING
                    && identity.nodeId().equals(newcomer.id())) {
                throw new LogException.ChangeRefused(
                        LogException.Reason.UNREACHABLE,
                        "node '" + newcomer.id() + "' at " + newcomer.raftAddress()
                                + " has not found its cluster yet; it joins this one if it was started with --join");
            }
            return identity;
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            if (ConnectionFailure.isMisconfigured(status)) {
                throw new LogException.ChangeRefused(
                        LogException.Reason.MISCONNECTED, ConnectionFailure.describe(newcomer, status));
            }
            if (ConnectionFailure.isNameUnknown(status) || ConnectionFailure.isClosedAtOnce(status)) {
                throw new LogException.ChangeRefused(
                        LogException.Reason.SUSPECT_ADDRESS, ConnectionFailure.describe(newcomer, status));
            }
            if (status.getCode() == Status.Code.UNIMPLEMENTED) {
                throw new LogException.ChangeRefused(
                        LogException.Reason.OTHER_NODE,
                        newcomer.raftAddress() + " is not the Raft port (raft.addr) of node '" + newcomer.id()
                                + "'; is it the API port?");
            }
            throw new LogException.ChangeRefused(
                    LogException.Reason.UNREACHABLE,
                    "no node responds at " + newcomer.raftAddress() + "; start node '" + newcomer.id()
                            + "' there with an empty data directory and --join");
        }
    }

    /** Requests a node's identity, and throws {@link StatusRuntimeException} if the call fails. */
    IdentityText.Response call(Member peer) {
        try {
            return IdentityText.decode(send(peer, WHO, new byte[0]));
        } catch (UnreadableException e) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    "the identity response of " + peer.id() + " at " + peer.raftAddress() + " cannot be read: "
                            + e.getMessage() + "; do all members run the same release?",
                    e);
        }
    }

    byte[] send(Member peer, MethodDescriptor<byte[], byte[]> method, byte[] request) {
        // Use a new channel per request: a reused one would back off longer and longer while the peer is down.
        ManagedChannel channel = tls.channel(peer.raftAddress())
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .build();
        try {
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return ClientCalls.blockingUnaryCall(channel, method, options, request);
        } finally {
            channel.shutdownNow();
        }
    }
}
