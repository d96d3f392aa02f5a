package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.grpc.mapping.ProvenanceMapper;
import io.statehouse.node.history.ActivityService;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.ActivitySpan;
import io.statehouse.proto.v1.GetActivityRequest;
import io.statehouse.proto.v1.GetActivityResponse;
import io.statehouse.proto.v1.GetCommitRequest;
import io.statehouse.proto.v1.GetCommitResponse;
import io.statehouse.proto.v1.NextVersion;
import io.statehouse.proto.v1.VersionRef;
import io.statehouse.proto.v1.WrittenVersion;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;

/** Handles the RPCs that report the times and authors of commits, without values. */
record ActivityEndpoint(Calls calls, ActivityService activity, ProvenanceService provenance)
        implements ActivityServiceGrpc.AsyncService {
    @Override
    public void getActivity(GetActivityRequest request, StreamObserver<GetActivityResponse> observer) {
        calls.respond(
                observer, () -> activity.count(Calls.caller(), query(request)).thenApply(ActivityEndpoint::response));
    }

    @Override
    public void getCommit(GetCommitRequest request, StreamObserver<GetCommitResponse> observer) {
        calls.respond(
                observer,
                () -> provenance
                        .find(Calls.caller(), subject(request), ApiMapper.freshness(request.getOptions()))
                        .thenApply(found -> response(request.getVersion(), found)));
    }

    private static ActivityService.Query query(GetActivityRequest request) {
        return new ActivityService.Query(
                ApiMapper.scope(request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId()),
                request.hasStart() ? ApiMapper.moment(request.getStart()) : null,
                request.hasEnd() ? ApiMapper.moment(request.getEnd()) : null,
                request.getSpans() == 0 ? 1 : request.getSpans(),
                ApiMapper.freshnessOnTimeline(request.getOptions()));
    }

    private static GetActivityResponse response(ActivityService.Activity activity) {
        GetActivityResponse.Builder response = GetActivityResponse.newBuilder()
                .setStartTimeMs(activity.startMillis())
                .setEndTimeMs(activity.endMillis())
                .setFloorTs(activity.floor().value())
                .setFloorTimeMs(activity.floorMillis())
                .setReadTs(activity.at().value());
        for (ActivityService.Span span : activity.spans()) {
            response.addSpans(ActivitySpan.newBuilder()
                    .setIndex(span.index())
                    .setCommits(span.commits())
                    .setIsEstimate(span.isEstimate())
                    .setFirstCommitTs(span.first().at().value())
                    .setFirstTimeMs(span.first().wallMillis())
                    .setLastCommitTs(span.last().at().value())
                    .setLastTimeMs(span.last().wallMillis()));
        }
        return response.build();
    }

    private static ProvenanceService.Subject subject(GetCommitRequest request) {
        return switch (request.getSubjectCase()) {
            case TXN_ID -> new ProvenanceService.Subject.Transaction(new TxnId(request.getTxnId()));
            case VERSION -> ProvenanceMapper.version(request.getVersion());
            case SUBJECT_NOT_SET -> throw Refusals.invalid("subject", "empty");
        };
    }

    private static GetCommitResponse response(VersionRef requested, ProvenanceService.Found found) {
        GetCommitResponse.Builder response = GetCommitResponse.newBuilder();
        CommittedTransaction next = found.next();
        if (next != null) {
            response.setNext(NextVersion.newBuilder()
                    .setCommitTs(next.commitTs().value())
                    .setWallTimeMs(next.wallMillis())
                    .setExists(next.events().stream()
                            .anyMatch(event -> event.version() == requested.getVersion() + 1
                                    && event.key().name().equals(requested.getKey())
                                    && event.key().agent().id().equals(requested.getAgentId())
                                    && exists(event))));
        }
        CommittedTransaction commit = found.commit();
        return commit == null ? response.build() : withCommit(response, commit);
    }

    private static GetCommitResponse withCommit(GetCommitResponse.Builder response, CommittedTransaction commit) {
        response.setTxnId(commit.txnId().value())
                .setCommitTs(commit.commitTs().value())
                .setWallTimeMs(commit.wallMillis())
                .setOrigin(EventMapper.origin(commit.origin()));
        for (KeyEvent event : commit.events()) {
            response.addVersions(WrittenVersion.newBuilder()
                    .setRef(ProvenanceMapper.ref(event.key(), event.version()))
                    .setExists(exists(event)));
        }
        return response.build();
    }

    private static boolean exists(KeyEvent event) {
        return switch (event) {
            case KeyEvent.EntryPut put -> true;
            case KeyEvent.EntryDeleted deleted -> false;
            case KeyEvent.EntryErased erased -> erased.wasPut();
        };
    }
}
