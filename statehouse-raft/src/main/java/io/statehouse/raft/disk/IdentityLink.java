package io.statehouse.raft.disk;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.ConnectionFailure;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.MemberCalls;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import io.statehouse.raft.tls.MemberTls;
import java.io.IOException;
import java.time.Duration;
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
 * The question "who are you?" between members, on the Raft port.
 *
 * <p>It must be answered before Ratis runs, because Ratis is not to run before every peer has answered. So a forming
 * node holds the Raft port itself and gives it free for Ratis, whose server then carries the same service. In between
 * the port is closed, and a peer that asks then asks again.
 */
final class IdentityLink implements IdentityProbe {
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(IdentityLink.class);
    /** A member that gives its port to Ratis may close a connection now and then. */
    static final int CLOSINGS_MIN = 10;

    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    private static final Duration PORT_FREE_TIMEOUT = Duration.ofSeconds(5);

    private static final String SERVICE = "statehouse.raft.Identity";
    private static final MethodDescriptor<byte[], byte[]> WHO =
            MemberCalls.method(SERVICE, "Who", MethodDescriptor.MethodType.UNARY);

    private final MemberTls tls;

    /** By member, what was logged last about how it cannot be understood; empty when it could be. */
    private final Map<String, String> complaints = new ConcurrentHashMap<>();

    /** By member, how often it has closed the connection at once, time after time. */
    private final Map<String, Integer> closed = new ConcurrentHashMap<>();

    IdentityLink(MemberTls tls) {
        this.tls = tls;
    }

    /** Answers with what the supplier says at the moment of the question. */
    static ServerServiceDefinition service(Supplier<byte[]> response) {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(WHO, ServerCalls.asyncUnaryCall((request, reply) -> {
                    reply.onNext(response.get());
                    reply.onCompleted();
                }))
                .build();
    }

    /** The Raft port while this node forms. */
    static final class FormingPort implements AutoCloseable {
        private final Server server;

        private FormingPort(Server server) {
            this.server = server;
        }

        static FormingPort open(Member self, MemberTls tls, Supplier<byte[]> response) {
            try {
                return new FormingPort(
                        tls.server(HostPort.parse(self.raftAddress()).resolve())
                                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                                .addService(service(response))
                                .build()
                                .start());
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
                if (!server.awaitTermination(PORT_FREE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new StartRefusedException(
                            ExitCode.ALREADY_RUNNING,
                            "the Raft port was not released within " + PORT_FREE_TIMEOUT.toSeconds() + " s");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A member that does not run yet is no matter; one that speaks otherwise will never be understood. */
    private void complain(Member peer, Status status) {
        boolean isClosed = ConnectionFailure.isClosedAtOnce(status);
        int closings = isClosed ? closed.merge(peer.id(), 1, Integer::sum) : 0;
        if (!isClosed) {
            closed.remove(peer.id());
        }
        boolean isMistake = ConnectionFailure.isMistake(status) || closings >= CLOSINGS_MIN;
        String complaint = isMistake ? ConnectionFailure.describe(peer, status) : "";
        if (!complaint.equals(complaints.put(peer.id(), complaint)) && isMistake) {
            LOG.warn("{}", complaint);
        }
    }

    @Override
    public IdentityText.@Nullable Response query(Member peer) {
        try {
            return call(peer);
        } catch (StatusRuntimeException e) {
            complain(peer, e.getStatus());
            return null;
        }
    }

    /**
     * Asks a node that is to become a member, and may still be starting.
     *
     * @throws LogException.ChangeRefused when it does not say of which cluster it is; the reason says whether it may do so later
     */
    NodeIdentity queryNewcomer(Member newcomer) {
        try {
            NodeIdentity identity = call(newcomer).identity();
            // With what a refused first start left, a node forms until it has heard that the others run.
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
            if (ConnectionFailure.isMistake(status)) {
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

    private IdentityText.Response call(Member peer) {
        // A channel of its own for every question: a kept one would back off longer and longer while the peer is down.
        ManagedChannel channel = tls.channel(peer.raftAddress())
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .build();
        try {
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return IdentityText.decode(ClientCalls.blockingUnaryCall(channel, WHO, options, new byte[0]));
        } catch (UnreadableException e) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    "the identity response of " + peer.id() + " at " + peer.raftAddress() + " cannot be read: "
                            + e.getMessage() + "; do all members run the same release?",
                    e);
        } finally {
            channel.shutdownNow();
        }
    }
}
