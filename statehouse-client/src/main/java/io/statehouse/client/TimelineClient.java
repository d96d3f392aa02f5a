package io.statehouse.client;

import io.statehouse.proto.v1.CompareTimelineRequest;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.DeleteTimelineRequest;
import io.statehouse.proto.v1.GetTimelineRequest;
import io.statehouse.proto.v1.ListTimelinesRequest;
import io.statehouse.proto.v1.MergeTimelineRequest;
import io.statehouse.proto.v1.TimelineInfo;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Manages the timelines of the client's namespace. Obtain an instance from {@link StatehouseClient#timelines()}. It
 * shares that client's connections and is closed with it.
 *
 * <p>A timeline is a branch of the namespace. It starts with its parent's state at the fork point, and its writes are
 * isolated until they are merged. Creating one takes constant time, regardless of the namespace's size. Use
 * {@link StatehouseClient#onTimeline} to read and write it.
 */
public final class TimelineClient {
    private final CallSender caller;
    private final UuidV7 ids;

    TimelineClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.ids = ids;
    }

    /** Returns the sender, which knows the number of the client's timeline. */
    CallSender caller() {
        return caller;
    }

    /**
     * Forks a timeline from the current state of the client's timeline; see {@link #create(NewTimeline)}.
     *
     * @param name the timeline's name
     * @return the new timeline
     */
    public Timeline create(String name) {
        return create(NewTimeline.of(name));
    }

    /**
     * Forks a timeline from the client's timeline.
     *
     * @param made the name, fork point and other options
     * @return the new timeline
     * @throws StatehouseException.Refused with {@code INVALID_REQUEST} if the name is taken or a member runs a release
     *     without timelines; with {@code COMPACTED} or {@code FUTURE_POINT} if the fork point is outside the retained
     *     history
     * @throws StatehouseException.OutcomeUnknown if no node reported the outcome, or the timeline was created but could
     *     not be read back
     */
    public Timeline create(NewTimeline made) {
        String id = ids.next();
        Duration timeToLive = made.timeToLive();
        var request = CreateTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setName(made.name())
                .setParent(caller.timeline())
                .setAt(RequestMapper.point(
                        made.from().asOfCommitTs(), made.from().asOfTime()))
                .setTtlMs(timeToLive == null ? 0 : timeToLive.toMillis())
                .setWithoutEffects(made.isWithoutEffects())
                .setOrigin(origin())
                .setTxnId(id)
                .build();
        caller.await(main().write(TimelineServiceGrpc.getCreateTimelineMethod(), request, id), id);
        try {
            return get(made.name());
        } catch (StatehouseException.Refused | StatehouseException.Unavailable e) {
            // Unwrapped, these would tell the caller that the timeline was not created.
            throw new StatehouseException.OutcomeUnknown(
                    id, "timeline " + made.name() + " was created, but reading it back failed: " + e.getMessage(), e);
        }
    }

    /**
     * {@return the timeline with the given name}
     *
     * @param name the timeline's name
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the timeline does not exist
     */
    public Timeline get(String name) {
        return timeline(find(name));
    }

    TimelineInfo find(String name) {
        var request = GetTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setName(name)
                .build();
        return caller.await(main().call(TimelineServiceGrpc.getGetTimelineMethod(), request, null));
    }

    /** {@return the namespace's timelines except main, sorted by name} */
    public List<Timeline> list() {
        return list(namespace());
    }

    /** {@return the timelines of all namespaces, in creation order} Requires the reader role in all namespaces. */
    public List<Timeline> listAll() {
        return list("*");
    }

    private List<Timeline> list(String namespace) {
        var request = ListTimelinesRequest.newBuilder().setNamespace(namespace).build();
        var response = caller.await(main().call(TimelineServiceGrpc.getListTimelinesMethod(), request, null));
        return response.getTimelinesList().stream()
                .map(TimelineClient::timeline)
                .toList();
    }

    /**
     * Deletes a timeline and its data.
     *
     * @param name the timeline's name
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the timeline does not exist, or
     *     {@code INVALID_REQUEST} if it has child timelines
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public void delete(String name) {
        String id = ids.next();
        var request = DeleteTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setNumber(find(name).getNumber())
                .setOrigin(origin())
                .setTxnId(id)
                .build();
        caller.await(main().write(TimelineServiceGrpc.getDeleteTimelineMethod(), request, id), id);
    }

    /**
     * {@return the keys that were changed on a timeline since its fork or last merge and that differ from its parent}
     *
     * @param name the timeline's name
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the timeline does not exist
     */
    public List<TimelineChange> compare(String name) {
        var request = CompareTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setNumber(find(name).getNumber())
                .build();
        var response = caller.await(main().call(TimelineServiceGrpc.getCompareTimelineMethod(), request, null));
        return response.getKeysList().stream()
                .map(key -> new TimelineChange(
                        key.getAgentId(),
                        key.getKey(),
                        key.getVersion(),
                        key.getParentVersion(),
                        key.getBaseVersion(),
                        key.getDeleted(),
                        key.getAppended(),
                        key.getConflict(),
                        key.getParentKey().isEmpty() ? key.getKey() : key.getParentKey()))
                .toList();
    }

    /**
     * Merges a timeline, resolving all conflicts the same way; see {@link #merge(TimelineMerge)}.
     *
     * @param name the timeline's name
     * @param conflicts the resolution for keys that both sides changed
     * @return the number of merged keys
     */
    public int merge(String name, MergeChoice conflicts) {
        return merge(TimelineMerge.of(name).conflicts(conflicts));
    }

    /**
     * Merges a timeline's changes into its parent in one atomic transaction. The merge is retried if a key changes
     * concurrently.
     *
     * @param merge the timeline and the conflict resolutions
     * @return the number of merged keys
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if a conflict has no resolution; with
     *     {@code INVALID_REQUEST} if a resolution names a key that does not differ; with {@code LIMIT_EXCEEDED} if the
     *     merge is too large for one transaction
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public int merge(TimelineMerge merge) {
        int number = find(merge.timeline()).getNumber();
        return new ConflictLoop(caller).run(() -> {
            String id = ids.next();
            var request = MergeTimelineRequest.newBuilder()
                    .setNamespace(namespace())
                    .setNumber(number)
                    .setConflicts(merge.conflicts())
                    .addAllDecisions(merge.decisions())
                    .setOrigin(origin())
                    .setTxnId(id)
                    .build();
            var method = TimelineServiceGrpc.getMergeTimelineMethod();
            return caller.await(main().writeWaiting(method, request, id, LargeValues.CHECKED_WITHIN), id)
                    .getKeys();
        });
    }

    /** Returns a sender that sets no timeline, because these requests specify their timelines explicitly. */
    private CallSender main() {
        return caller.onTimeline(0);
    }

    private String namespace() {
        return caller.options().namespace();
    }

    private io.statehouse.proto.v1.Origin origin() {
        return io.statehouse.proto.v1.Origin.newBuilder()
                .setActor(caller.options().actor())
                .build();
    }

    private static Timeline timeline(TimelineInfo info) {
        return new Timeline(
                info.getNamespace(),
                info.getName(),
                info.getParentName(),
                info.getForkTs(),
                info.getCreatedTs(),
                Instant.ofEpochMilli(info.getCreatedTimeMs()),
                info.getEndsTimeMs() == 0 ? null : Instant.ofEpochMilli(info.getEndsTimeMs()),
                info.getWithoutEffects());
    }
}
