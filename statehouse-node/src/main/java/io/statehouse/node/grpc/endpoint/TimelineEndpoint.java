package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.timeline.MergeChoices;
import io.statehouse.node.timeline.MergeService;
import io.statehouse.node.timeline.TimelineService;
import io.statehouse.proto.v1.CompareTimelineRequest;
import io.statehouse.proto.v1.CompareTimelineResponse;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.CreateTimelineResponse;
import io.statehouse.proto.v1.DeleteTimelineRequest;
import io.statehouse.proto.v1.DeleteTimelineResponse;
import io.statehouse.proto.v1.GetTimelineRequest;
import io.statehouse.proto.v1.ListTimelinesRequest;
import io.statehouse.proto.v1.ListTimelinesResponse;
import io.statehouse.proto.v1.MergeChoice;
import io.statehouse.proto.v1.MergeDecision;
import io.statehouse.proto.v1.MergeTimelineRequest;
import io.statehouse.proto.v1.MergeTimelineResponse;
import io.statehouse.proto.v1.TimelineDifference;
import io.statehouse.proto.v1.TimelineInfo;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.LiveTimeline;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Handles the timeline RPCs. */
record TimelineEndpoint(
        Calls calls, LeaderCalls leader, TimelineService timelines, MergeService merges, JsonGuard guard)
        implements TimelineServiceGrpc.AsyncService {
    @Override
    public void createTimeline(CreateTimelineRequest request, StreamObserver<CreateTimelineResponse> observer) {
        leader.respond(
                observer,
                TimelineServiceGrpc.getCreateTimelineMethod(),
                request,
                () -> timelines
                        .create(Calls.caller(), command(request), ApiMapper.moment(request.getAt()))
                        .thenApply(TimelineEndpoint::created));
    }

    private static CreateTimeline command(CreateTimelineRequest request) {
        return new CreateTimeline(
                new TxnId(request.getTxnId()),
                ApiMapper.namespace(request.getNamespace()),
                request.getName(),
                new CreateTimeline.Fork(ApiMapper.timeline(request.getParent()), null),
                request.getTtlMs(),
                request.getWithoutEffects(),
                ApiMapper.origin(request.getOrigin()));
    }

    private static CreateTimelineResponse created(Reply.Committed committed) {
        return CreateTimelineResponse.newBuilder()
                .setNumber(committed.versions().getFirst().intValue())
                .setCommitTs(committed.commitTs().value())
                .setReplayed(committed.isReplayed())
                .build();
    }

    @Override
    public void getTimeline(GetTimelineRequest request, StreamObserver<TimelineInfo> observer) {
        calls.respond(
                observer,
                () -> timelines
                        .find(Calls.caller(), ApiMapper.namespace(request.getNamespace()), request.getName())
                        .thenApply(TimelineEndpoint::info));
    }

    @Override
    public void listTimelines(ListTimelinesRequest request, StreamObserver<ListTimelinesResponse> observer) {
        calls.respond(
                observer,
                () -> timelines
                        .list(Calls.caller(), ApiMapper.namespace(request.getNamespace()))
                        .thenApply(all -> ListTimelinesResponse.newBuilder()
                                .addAllTimelines(
                                        all.stream().map(TimelineEndpoint::info).toList())
                                .build()));
    }

    private static TimelineInfo info(TimelineService.Named named) {
        LiveTimeline timeline = named.timeline();
        String parent = named.parentName();
        return TimelineInfo.newBuilder()
                .setNumber(timeline.timeline().id())
                .setNamespace(timeline.namespace())
                .setName(timeline.name())
                .setParent(timeline.parent().timeline().id())
                .setParentName(parent == null ? CreateTimeline.MAIN : parent)
                .setForkTs(timeline.parent().upTo().value())
                .setCreatedTs(timeline.created().commitTs().value())
                .setCreatedTimeMs(timeline.created().wallMillis())
                .setEndsTimeMs(timeline.endsMillis())
                .setWithoutEffects(timeline.isWithoutEffects())
                .build();
    }

    @Override
    public void deleteTimeline(DeleteTimelineRequest request, StreamObserver<DeleteTimelineResponse> observer) {
        leader.respond(
                observer,
                TimelineServiceGrpc.getDeleteTimelineMethod(),
                request,
                () -> timelines
                        .delete(Calls.caller(), command(request))
                        .thenApply(committed -> DeleteTimelineResponse.newBuilder()
                                .setCommitTs(committed.commitTs().value())
                                .build()));
    }

    @Override
    public void compareTimeline(CompareTimelineRequest request, StreamObserver<CompareTimelineResponse> observer) {
        calls.respond(
                observer,
                () -> merges.compare(
                                Calls.caller(),
                                ApiMapper.namespace(request.getNamespace()),
                                ApiMapper.timeline(request.getNumber()))
                        .thenApply(TimelineEndpoint::compared));
    }

    private static CompareTimelineResponse compared(MergeService.Differences found) {
        CompareTimelineResponse.Builder response = CompareTimelineResponse.newBuilder()
                .setBaseTs(found.base().value())
                .setReadTs(found.at().value());
        for (MergeService.Difference difference : found.keys()) {
            String parentKey = difference.target().key().name();
            response.addKeys(TimelineDifference.newBuilder()
                    .setParentKey(parentKey.equals(difference.key().name()) ? "" : parentKey)
                    .setAgentId(difference.key().agent().id())
                    .setKey(difference.key().name())
                    .setVersion(difference.version())
                    .setParentVersion(difference.parentVersion())
                    .setBaseVersion(difference.baseVersion())
                    .setDeleted(difference.isDeleted())
                    .setAppended(difference.appended().size())
                    .setConflict(difference.isConflict()));
        }
        return response.build();
    }

    @Override
    public void mergeTimeline(MergeTimelineRequest request, StreamObserver<MergeTimelineResponse> observer) {
        leader.respond(
                observer,
                TimelineServiceGrpc.getMergeTimelineMethod(),
                request,
                () -> merges.merge(Calls.caller(), mergeRequest(request))
                        .thenApply(merged -> MergeTimelineResponse.newBuilder()
                                .setCommitTs(merged.reply().commitTs().value())
                                .setKeys(merged.keys())
                                .setReplayed(merged.reply().isReplayed())
                                .build()));
    }

    private MergeService.Request mergeRequest(MergeTimelineRequest request) {
        String namespace = ApiMapper.namespace(request.getNamespace());
        TimelineId timeline = ApiMapper.timeline(request.getNumber());
        Map<Key, MergeChoices.Decision> decisions = new HashMap<>();
        String agent = null;
        for (MergeDecision decision : request.getDecisionsList()) {
            if (isAgent(decision)) {
                agent = onlyAgent(agent, decision);
                continue;
            }
            Key key = new Agent(timeline, namespace, decision.getAgentId()).key(decision.getKey());
            if (decisions.put(key, decided(decision)) != null) {
                throw Refusals.invalid("decisions", "key " + key.name() + " has more than one decision");
            }
        }
        return new MergeService.Request(
                namespace,
                timeline,
                new MergeChoices(agent, choice(request.getConflicts()), decisions),
                new TxnId(request.getTxnId()),
                ApiMapper.origin(request.getOrigin()));
    }

    /** Returns whether the decision only selects the agent to merge, instead of deciding a key. */
    private static boolean isAgent(MergeDecision decision) {
        return decision.getKey().isEmpty() && decision.getHoldsCase() == MergeDecision.HoldsCase.HOLDS_NOT_SET;
    }

    private static String onlyAgent(@Nullable String before, MergeDecision decision) {
        if (before != null) {
            throw Refusals.invalid(
                    "decisions",
                    "decisions name two agents, " + before + " and " + decision.getAgentId()
                            + "; merge one agent at a time");
        }
        return decision.getAgentId();
    }

    private static MergeChoices.Choice choice(MergeChoice choice) {
        return switch (choice) {
            case MERGE_CHOICE_REFUSE -> MergeChoices.Choice.REFUSE;
            case MERGE_CHOICE_OURS -> MergeChoices.Choice.OURS;
            case MERGE_CHOICE_THEIRS -> MergeChoices.Choice.THEIRS;
            case UNRECOGNIZED -> throw Refusals.invalid("choice", "unknown");
        };
    }

    private MergeChoices.Decision decided(MergeDecision decision) {
        if (decision.hasJson()) {
            return new MergeChoices.Decision.Other(
                    guard.check("decisions.json", decision.getJson().toByteArray()));
        }
        return switch (choice(decision.getChoice())) {
            case OURS -> new MergeChoices.Decision.Ours();
            case THEIRS -> new MergeChoices.Decision.Theirs();
            case REFUSE -> throw Refusals.invalid("decisions", "key " + decision.getKey() + " has no decision");
        };
    }

    private static DeleteTimeline command(DeleteTimelineRequest request) {
        return new DeleteTimeline(
                new TxnId(request.getTxnId()),
                ApiMapper.namespace(request.getNamespace()),
                ApiMapper.timeline(request.getNumber()),
                ApiMapper.origin(request.getOrigin()));
    }
}
