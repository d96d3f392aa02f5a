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
 * The timelines of the client's namespace. Got from {@link StatehouseClient#timelines()}, shares its connections and ends with it.
 *
 * <p>A timeline is a branch of the namespace: it has what its parent had at some moment, and what is written on it stays there. Making one
 * takes the same short time whatever the namespace holds. {@link StatehouseClient#onTimeline} works on it.
 */
public final class TimelineClient {
    private final CallSender caller;
    private final UuidV7 ids;

    TimelineClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.ids = ids;
    }

    /** Makes a timeline of what there is now, on the timeline that the client works on. */
    public Timeline create(String name) {
        return create(NewTimeline.of(name));
    }

    /**
     * Makes a timeline.
     *
     * @throws StatehouseException.Refused with INVALID_REQUEST if the name is taken, or some member runs a release that knows no
     *     timelines; with COMPACTED or FUTURE_POINT if there is no such moment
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
            // By themselves they would say that nothing was made.
            throw new StatehouseException.OutcomeUnknown(
                    id, "timeline " + made.name() + " was made, and not read: " + e.getMessage(), e);
        }
    }

    /**
     * The timeline of a name.
     *
     * @throws StatehouseException.Refused with KEY_NOT_FOUND if the namespace has none
     */
    public Timeline get(String name) {
        return timeline(find(name));
    }

    TimelineInfo find(String name) {
        var request = GetTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setName(name)
                .build();
        return caller.await(main().ask(TimelineServiceGrpc.getGetTimelineMethod(), request, null));
    }

    /** All timelines but main, by name. */
    public List<Timeline> list() {
        return list(namespace());
    }

    /** The timelines of all namespaces, in the order in which they were made. Needs the role reader in all of them. */
    public List<Timeline> listAll() {
        return list("*");
    }

    private List<Timeline> list(String namespace) {
        var request = ListTimelinesRequest.newBuilder().setNamespace(namespace).build();
        var answer = caller.await(main().ask(TimelineServiceGrpc.getListTimelinesMethod(), request, null));
        return answer.getTimelinesList().stream().map(TimelineClient::timeline).toList();
    }

    /**
     * Deletes a timeline and its data.
     *
     * @throws StatehouseException.Refused with INVALID_REQUEST while others were made from it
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

    /** What was changed on a timeline since it was made, or last merged, and is not the same on its parent. */
    public List<TimelineChange> compare(String name) {
        var request = CompareTimelineRequest.newBuilder()
                .setNamespace(namespace())
                .setNumber(find(name).getNumber())
                .build();
        var answer = caller.await(main().ask(TimelineServiceGrpc.getCompareTimelineMethod(), request, null));
        return answer.getKeysList().stream()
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

    /** Merges a timeline with one choice for all keys that both have changed; see {@link #merge(TimelineMerge)}. */
    public int merge(String name, MergeChoice conflicts) {
        return merge(TimelineMerge.of(name).conflicts(conflicts));
    }

    /**
     * Merges the changes of a timeline into its parent in one transaction, and returns the number of merged keys. A key that
     * changes meanwhile has it tried again.
     *
     * @throws StatehouseException.Refused with RULE_BROKEN if both have changed a key and nothing says what to do; with INVALID_REQUEST if a
     *     decision names a key that does not differ; with LIMIT_EXCEEDED if it is too much for one transaction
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

    /** These calls name timelines themselves. */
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
