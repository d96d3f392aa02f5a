package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.ClusterService;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.PeerConnections;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.v1.ListMembersRequest;
import io.statehouse.proto.v1.ListMembersResponse;
import io.statehouse.proto.v1.MemberReport;
import io.statehouse.proto.v1.MemberServiceGrpc;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Member;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Lists the cluster's members by querying each one for its own status. */
record MemberEndpoint(
        Calls calls, ClusterEndpoint statuses, ClusterService cluster, NodeHealth health, PeerConnections peers)
        implements MemberServiceGrpc.AsyncService {
    private static final long RESPONSE_TIMEOUT_MILLIS = 2_000;
    private static final Set<String> ANY_HOST = Set.of("0.0.0.0", "::");

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> observer) {
        calls.respond(observer, () -> members(Calls.caller()));
    }

    /** Collects the members' reports. For a request from another node, reports only this node. */
    private CompletableFuture<ListMembersResponse> members(CallContext caller) {
        ClusterView view = cluster.status(caller);
        List<CompletableFuture<MemberReport>> reports = Stream.concat(view.voters().stream(), view.listeners().stream())
                .filter(member ->
                        !caller.isAtLeader() || member.id().equals(view.self().id()))
                .map(member -> member.id().equals(view.self().id())
                        ? CompletableFuture.completedFuture(own(view))
                        : send(member, caller))
                .toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
                .thenApply(all -> ListMembersResponse.newBuilder()
                        .setNodeId(view.self().id())
                        .addAllMembers(
                                reports.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    private MemberReport own(ClusterView view) {
        String problem = health.whyNotReady();
        return MemberReport.newBuilder()
                .setNodeId(view.self().id())
                .setHttpAddress(httpAddress(view.self()))
                .setStatus(statuses.status(view))
                .setProblem(problem == null ? "" : problem)
                .build();
    }

    /** Returns the HTTP address, replacing a wildcard host with the host advertised to clients. */
    private String httpAddress(Member self) {
        HostPort http = HostPort.parse(cluster.httpAddress());
        return ANY_HOST.contains(http.host())
                ? new HostPort(HostPort.parse(cluster.addressForClients(self)).host(), http.port()).toString()
                : http.toString();
    }

    private CompletableFuture<MemberReport> send(Member member, CallContext caller) {
        var way = new PeerConnections.Destination(member, Calls.TO_LEADER);
        return peers.call(
                        way, MemberServiceGrpc.getListMembersMethod(), ListMembersRequest.getDefaultInstance(), caller)
                .thenApply(response -> response.getMembers(0))
                .completeOnTimeout(
                        silent(member, "no response within " + RESPONSE_TIMEOUT_MILLIS + " ms"),
                        RESPONSE_TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS)
                .exceptionally(failure -> silent(member, reason(Refusals.unwrap(failure))));
    }

    private static MemberReport silent(Member member, String problem) {
        return MemberReport.newBuilder()
                .setNodeId(member.id())
                .setProblem(problem)
                .build();
    }

    private static String reason(Throwable failure) {
        return failure instanceof PeerConnections.PeerLost
                ? String.valueOf(failure.getMessage())
                : Failures.of(failure).text();
    }
}
