package io.statehouse.raft.disk;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.ConnectionFailure;
import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Member;
import io.statehouse.raft.MemberCalls;
import io.statehouse.raft.Members;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.NodeCheck;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes the nodes in {@link ClusterWait} to found a cluster, provided that every one of them is empty. */
public final class Bootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private static final Duration ROUND = Duration.ofMillis(500);

    /** The node's own identity response, so that the authorization applies to no other incarnation or list → nothing. */
    private static final MethodDescriptor<byte[], byte[]> AUTHORIZE =
            MemberCalls.method(NodeCheck.BOOTSTRAP_SERVICE, "Authorize", MethodDescriptor.MethodType.UNARY);

    private final DesiredMembers desired;
    private final IdentityLink link;
    private final InstantSource clock;
    private final Instant until;
    private boolean hasAuthorized;
    private String obstacle = "";

    /**
     * The cluster that the nodes belong to.
     *
     * @param isNew false if it existed already
     */
    public record Result(UUID clusterId, boolean isNew) {}

    /** Creates a single attempt, which authorizes no node after {@code until}. */
    public Bootstrap(DesiredMembers desired, MemberTls tls, InstantSource clock, Instant until) {
        this.desired = desired;
        this.link = new IdentityLink(tls);
        this.clock = clock;
        this.until = until;
    }

    /**
     * Returns once a listed node knows a cluster.
     *
     * @throws StartRefusedException if none does within the timeout, or if waiting cannot help
     */
    public Result run(Duration timeout) {
        long started = System.nanoTime();
        do {
            UUID cluster = poll();
            if (cluster != null) {
                return new Result(cluster, hasAuthorized);
            }
        } while (Duration.ofNanos(System.nanoTime() - started).compareTo(timeout) < 0 && ConditionWait.isOver(ROUND));
        throw IdentityCheck.refused("no cluster was founded within " + timeout.toSeconds() + " s: " + obstacle);
    }

    private @Nullable UUID poll() {
        List<Member> members = desired.read();
        Map<Member, IdentityText.Response> empty = new LinkedHashMap<>();
        List<String> obstacles = new ArrayList<>();
        for (Member member : members) {
            try {
                IdentityText.Response response = link.call(member);
                NodeIdentity node = response.identity();
                FormationRound.requireSameName(member.id(), node);
                if (node.clusterId() != null) {
                    return node.clusterId();
                } else if (node.seed() != null) {
                    obstacles.add(member.id() + " holds a restored backup; restore it on every member");
                } else if (!response.expected().equals(Members.ids(members))) {
                    obstacles.add(member.id() + " lists " + response.expected() + ", not " + Members.ids(members));
                } else {
                    empty.put(member, response);
                }
            } catch (StatusRuntimeException e) {
                obstacles.add(ConnectionFailure.describe(member, e.getStatus()));
            }
        }
        report(obstacles.isEmpty() ? authorize(empty) : String.join("; ", obstacles));
        return null;
    }

    /** Authorizes every node, and returns what remains to wait for. */
    private String authorize(Map<Member, IdentityText.Response> empty) {
        if (clock.instant().isAfter(until)) {
            String expired = "every member is empty, but founding was allowed only until " + until
                    + ". If the data was lost, restore a backup: statehoused restore. For a new, empty cluster, pass a later --until";
            if (hasAuthorized) {
                return expired;
            }
            throw IdentityCheck.refused(expired);
        }
        for (var node : empty.entrySet()) {
            IdentityText.Response seen = node.getValue();
            try {
                link.send(node.getKey(), AUTHORIZE, IdentityText.encode(seen.identity(), seen.expected()));
                hasAuthorized = true;
            } catch (StatusRuntimeException e) {
                String id = node.getKey().id();
                return switch (e.getStatus().getCode()) {
                    case PERMISSION_DENIED ->
                        throw new StartRefusedException(
                                ExitCode.BAD_CONFIGURATION,
                                id + " refused: " + e.getStatus().getDescription(),
                                e);
                    case UNIMPLEMENTED -> id + " is not waiting for this command; was it started with members.file?";
                    default -> ConnectionFailure.describe(node.getKey(), e.getStatus());
                };
            }
        }
        return "the members are forming the cluster";
    }

    private void report(String reason) {
        if (!reason.equals(obstacle)) {
            obstacle = reason;
            LOG.info("waiting: {}", reason);
        }
    }

    /** Returns the node's side of the call. {@link NodeCheck} has checked the caller's certificate. */
    static ServerServiceDefinition service(Predicate<IdentityText.Response> authorize) {
        return ServerServiceDefinition.builder(NodeCheck.BOOTSTRAP_SERVICE)
                .addMethod(AUTHORIZE, ServerCalls.asyncUnaryCall((request, reply) -> {
                    try {
                        if (authorize.test(IdentityText.decode(request))) {
                            reply.onNext(new byte[0]);
                            reply.onCompleted();
                        } else {
                            reply.onError(Status.ABORTED
                                    .withDescription("it has restarted")
                                    .asRuntimeException());
                        }
                    } catch (ChecksummedLines.UnreadableException e) {
                        reply.onError(Status.INVALID_ARGUMENT
                                .withDescription(e.getMessage())
                                .asRuntimeException());
                    }
                }))
                .build();
    }
}
