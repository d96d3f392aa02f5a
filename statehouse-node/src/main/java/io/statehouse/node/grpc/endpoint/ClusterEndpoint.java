package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.ArchiveService;
import io.statehouse.node.admin.ClusterService;
import io.statehouse.node.admin.DiskUsageService;
import io.statehouse.node.admin.NamespaceService;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ArchiveMapper;
import io.statehouse.node.grpc.mapping.DiskMapper;
import io.statehouse.node.grpc.mapping.MembershipMapper;
import io.statehouse.proto.v1.ChangeMembersRequest;
import io.statehouse.proto.v1.ChangeMembersResponse;
import io.statehouse.proto.v1.CheckStopRequest;
import io.statehouse.proto.v1.CheckStopResponse;
import io.statehouse.proto.v1.ClusterMember;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ExamineNodeRequest;
import io.statehouse.proto.v1.ExamineNodeResponse;
import io.statehouse.proto.v1.GetArchiveStatusRequest;
import io.statehouse.proto.v1.GetArchiveStatusResponse;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import io.statehouse.proto.v1.GetDiskUsageRequest;
import io.statehouse.proto.v1.GetDiskUsageResponse;
import io.statehouse.proto.v1.GetHorizonRequest;
import io.statehouse.proto.v1.GetHorizonResponse;
import io.statehouse.proto.v1.MemberRole;
import io.statehouse.proto.v1.NodeCertificate;
import io.statehouse.proto.v1.NodeSetting;
import io.statehouse.proto.v1.ReleaseNewRunsRequest;
import io.statehouse.proto.v1.ReleaseNewRunsResponse;
import io.statehouse.proto.v1.ResetLogTimeRequest;
import io.statehouse.proto.v1.ResetLogTimeResponse;
import io.statehouse.proto.v1.ResumeDeletionRequest;
import io.statehouse.proto.v1.ResumeDeletionResponse;
import io.statehouse.proto.v1.SetHorizonRequest;
import io.statehouse.proto.v1.SetHorizonResponse;
import io.statehouse.proto.v1.SyncArchiveRequest;
import io.statehouse.proto.v1.SyncArchiveResponse;
import io.statehouse.proto.v1.TakeArchiveBaseRequest;
import io.statehouse.proto.v1.TakeArchiveBaseResponse;
import io.statehouse.proto.v1.TakeSnapshotRequest;
import io.statehouse.proto.v1.TakeSnapshotResponse;
import io.statehouse.proto.v1.TransferLeadershipRequest;
import io.statehouse.proto.v1.TransferLeadershipResponse;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Member;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.ReleaseNewRuns;
import io.statehouse.statemachine.command.ResumeDeletion;
import io.statehouse.statemachine.command.SetHorizon;
import java.util.TreeMap;

/** Handles the cluster administration RPCs. */
record ClusterEndpoint(
        Calls calls,
        LeaderCalls leader,
        ClusterService cluster,
        DiskUsageService disk,
        ArchiveService archive,
        NamespaceService namespaces,
        String version)
        implements ClusterServiceGrpc.AsyncService {
    @Override
    public void getClusterStatus(GetClusterStatusRequest request, StreamObserver<GetClusterStatusResponse> observer) {
        calls.respondNow(observer, () -> status(cluster.status(Calls.caller())));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
        calls.respond(
                observer,
                () -> leader.forward(
                        ClusterServiceGrpc.getTransferLeadershipMethod(),
                        request,
                        () -> cluster.transferLeadership(Calls.caller(), request.getNodeId())
                                .thenApply(id -> TransferLeadershipResponse.newBuilder()
                                        .setLeaderId(id)
                                        .build())));
    }

    @Override
    public void changeMembers(ChangeMembersRequest request, StreamObserver<ChangeMembersResponse> observer) {
        CallContext caller = Calls.caller();
        calls.respond(
                observer,
                () -> cluster.inTime(
                        caller,
                        leader.forward(
                                ClusterServiceGrpc.getChangeMembersMethod(),
                                request,
                                () -> cluster.change(caller, MembershipMapper.change(request, cluster.status(caller)))
                                        .thenApply(done -> ChangeMembersResponse.getDefaultInstance()))));
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckStopResponse> observer) {
        calls.respond(observer, () -> cluster.checkStop(request.getNodeIdsList()), MembershipMapper::verdict);
    }

    @Override
    public void resetLogTime(ResetLogTimeRequest request, StreamObserver<ResetLogTimeResponse> observer) {
        calls.respond(
                observer,
                () -> leader.forward(
                        ClusterServiceGrpc.getResetLogTimeMethod(),
                        request,
                        () -> cluster.resetLogTime(Calls.caller())
                                .thenApply(ahead -> ResetLogTimeResponse.newBuilder()
                                        .setAheadMs(ahead.toMillis())
                                        .build())));
    }

    @Override
    public void getHorizon(GetHorizonRequest request, StreamObserver<GetHorizonResponse> observer) {
        calls.respond(
                observer,
                () -> namespaces
                        .horizon(Calls.caller())
                        .thenApply(found -> GetHorizonResponse.newBuilder()
                                .setAgeMs(found.horizon().ageMillis())
                                .setHollowCommits(found.horizon().hollowCommits())
                                .setDroppedNames(found.horizon().droppedNames())
                                .setCaughtUp(!found.isDue())
                                .setSuspended(found.isSuspended())
                                .build()));
    }

    @Override
    public void setHorizon(SetHorizonRequest request, StreamObserver<SetHorizonResponse> observer) {
        var set = new SetHorizon(new TxnId(request.getTxnId()), request.getAgeMs());
        leader.respond(
                observer,
                ClusterServiceGrpc.getSetHorizonMethod(),
                request,
                () -> namespaces.set(Calls.caller(), set).thenApply(done -> SetHorizonResponse.getDefaultInstance()));
    }

    @Override
    public void resumeDeletion(ResumeDeletionRequest request, StreamObserver<ResumeDeletionResponse> observer) {
        var resume = new ResumeDeletion(new TxnId(request.getTxnId()));
        leader.respond(
                observer,
                ClusterServiceGrpc.getResumeDeletionMethod(),
                request,
                () -> namespaces
                        .resume(Calls.caller(), resume)
                        .thenApply(done -> ResumeDeletionResponse.getDefaultInstance()));
    }

    @Override
    public void releaseNewRuns(ReleaseNewRunsRequest request, StreamObserver<ReleaseNewRunsResponse> observer) {
        var release = new ReleaseNewRuns(new TxnId(request.getTxnId()));
        leader.respond(
                observer,
                ClusterServiceGrpc.getReleaseNewRunsMethod(),
                request,
                () -> namespaces
                        .release(Calls.caller(), release)
                        .thenApply(done -> ReleaseNewRunsResponse.getDefaultInstance()));
    }

    @Override
    public void takeSnapshot(TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> observer) {
        calls.respond(
                observer,
                () -> cluster.takeSnapshot(Calls.caller())
                        .thenApply(taken -> TakeSnapshotResponse.newBuilder()
                                .setNodeId(cluster.self())
                                .setCommitTs(taken.commitTs().value())
                                .setLogEntriesPurged(taken.entriesPurged())
                                .setLogEntriesKept(taken.entriesKept())
                                .build()));
    }

    @Override
    public void examineNode(ExamineNodeRequest request, StreamObserver<ExamineNodeResponse> observer) {
        calls.respondNow(observer, () -> examined(cluster.examine(Calls.caller()), archive.local(Calls.caller())));
    }

    @Override
    public void getDiskUsage(GetDiskUsageRequest request, StreamObserver<GetDiskUsageResponse> observer) {
        CallContext caller = Calls.caller();
        calls.respond(
                observer,
                () -> disk.usage(caller, request.getOnlyNamespace(), request.getAfter())
                        .thenApply(page -> DiskMapper.usage(cluster.self(), page, disk.outlook(caller))));
    }

    @Override
    public void getArchiveStatus(GetArchiveStatusRequest request, StreamObserver<GetArchiveStatusResponse> observer) {
        leader.respond(
                observer,
                ClusterServiceGrpc.getGetArchiveStatusMethod(),
                request,
                () -> archive.status(Calls.caller())
                        .thenApply(report -> GetArchiveStatusResponse.newBuilder()
                                .setStatus(ArchiveMapper.status(report))
                                .build()));
    }

    @Override
    public void syncArchive(SyncArchiveRequest request, StreamObserver<SyncArchiveResponse> observer) {
        CallContext caller = Calls.caller();
        leader.respond(
                observer,
                ClusterServiceGrpc.getSyncArchiveMethod(),
                request,
                () -> archive.sync(caller)
                        .thenApply(isSynced -> SyncArchiveResponse.newBuilder()
                                .setSynced(isSynced)
                                .setStatus(ArchiveMapper.status(archive.local(caller)))
                                .build()));
    }

    @Override
    public void takeArchiveBase(TakeArchiveBaseRequest request, StreamObserver<TakeArchiveBaseResponse> observer) {
        CallContext caller = Calls.caller();
        leader.respond(
                observer,
                ClusterServiceGrpc.getTakeArchiveBaseMethod(),
                request,
                () -> archive.takeBase(caller, request.getFull())
                        .thenApply(isTaken -> TakeArchiveBaseResponse.newBuilder()
                                .setTaken(isTaken)
                                .setStatus(ArchiveMapper.status(archive.local(caller)))
                                .build()));
    }

    private ExamineNodeResponse examined(ClusterService.Examined node, ArchiveService.Report archived) {
        String reason = node.whyNotReady();
        ExamineNodeResponse.Builder response = ExamineNodeResponse.newBuilder()
                .setStatus(status(node.cluster()))
                .setNotReadyReason(reason == null ? "" : reason)
                .setClockUnixMillis(node.clockMillis())
                .setDiskFreeBytes(node.disk().freeBytes())
                .setDiskTotalBytes(node.disk().totalBytes())
                .setDiskReserveBytes(node.disk().reserveBytes())
                .setDiskCompactionRoomBytes(node.compactionRoomBytes())
                .setUncleanErasure(node.uncleanErasure().number())
                .setUncleanErasureAgeMs(node.uncleanErasure().ageMillis())
                .setArchive(ArchiveMapper.status(archived));
        DiskUsageService.Outlook outlook = disk.outlook(Calls.caller());
        if (outlook != null) {
            response.setDiskOutlook(DiskMapper.outlook(outlook));
        }
        new TreeMap<>(node.settings())
                .forEach((name, value) -> response.addSettings(
                        NodeSetting.newBuilder().setName(name).setValue(value)));
        node.certificateEnds()
                .forEach((name, end) -> response.addCertificates(NodeCertificate.newBuilder()
                        .setName(name)
                        .setValidUntilUnixMillis(end == null ? 0 : end.toEpochMilli())));
        return response.build();
    }

    GetClusterStatusResponse status(ClusterView view) {
        Member leads = view.leader();
        GetClusterStatusResponse.Builder response = GetClusterStatusResponse.newBuilder()
                .setClusterId(view.clusterId())
                .setNodeId(view.self().id())
                .setRole(role(view.role()))
                .setTerm(view.term())
                .setLeaderId(leads == null ? "" : leads.id())
                .setAppliedCommitTs(view.applied().value())
                .setDurableCommitTs(view.durable().value())
                .setApplyLagEntries(view.applyLagEntries())
                .setVersion(version)
                .setFeatureLevel(cluster.featureLevel())
                .setFeatureLevelMax(cluster.featureLevelMax());
        view.voters().forEach(member -> response.addMembers(member(view, member, roleOf(view, member))));
        view.listeners().forEach(member -> response.addMembers(member(view, member, MemberRole.MEMBER_ROLE_LISTENER)));
        view.newcomers()
                .forEach(newcomer -> response.addMembers(message(newcomer.member(), MemberRole.MEMBER_ROLE_JOINING)
                        .setLagEntries(newcomer.lagEntries())
                        .setCopiedBytes(newcomer.copiedBytes())
                        .setCopyBytes(newcomer.copyBytes())));
        return response.build();
    }

    private ClusterMember.Builder message(Member member, MemberRole role) {
        return ClusterMember.newBuilder()
                .setNodeId(member.id())
                .setRaftAddress(member.raftAddress())
                .setApiAddress(cluster.addressForClients(member))
                .setRole(role);
    }

    private ClusterMember member(ClusterView view, Member member, MemberRole role) {
        ClusterMember.Builder message = message(member, role);
        Long lag = view.followerLagEntries().get(member.id());
        if (lag != null) {
            message.setLagEntries(lag);
        }
        return message.build();
    }

    private static MemberRole roleOf(ClusterView view, Member member) {
        if (member.id().equals(view.self().id())) {
            return role(view.role());
        }
        Member first = view.leader();
        boolean leads = first != null && first.id().equals(member.id());
        return leads ? MemberRole.MEMBER_ROLE_LEADER : MemberRole.MEMBER_ROLE_FOLLOWER;
    }

    private static MemberRole role(ClusterView.Role role) {
        return switch (role) {
            case LEADER -> MemberRole.MEMBER_ROLE_LEADER;
            case FOLLOWER -> MemberRole.MEMBER_ROLE_FOLLOWER;
            case CANDIDATE -> MemberRole.MEMBER_ROLE_CANDIDATE;
            case LISTENER -> MemberRole.MEMBER_ROLE_LISTENER;
        };
    }
}
