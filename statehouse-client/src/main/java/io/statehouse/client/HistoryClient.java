package io.statehouse.client;

import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.DiffResponse;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetCommitRequest;
import io.statehouse.proto.v1.GetRetentionRequest;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.ListVersionsRequest;
import io.statehouse.proto.v1.PreviewIdleExpiryRequest;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.VersionRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Queries and manages history: versions, diffs, reverts, provenance and retention. Obtain an instance from
 * {@link StatehouseClient#history()}. It shares that client's connections and is closed with it.
 *
 * <p>On failure, blocking calls throw {@link StatehouseException} and futures complete exceptionally with it.
 */
public final class HistoryClient {
    private final CallSender caller;
    private final LargeValues values;
    private final UuidV7 ids;

    HistoryClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.values = new LargeValues(caller);
        this.ids = ids;
    }

    /**
     * {@return the versions of a key with their values, newest first}
     *
     * @param agentId the agent ID
     * @param key the key
     */
    public Listing<KeyVersion> versions(String agentId, String key) {
        return versions(VersionQuery.of(StateKey.of(agentId, key)));
    }

    /**
     * {@return the versions that a query selects, newest first} All pages come from one snapshot.
     *
     * @param query the key and the listing options
     */
    public Listing<KeyVersion> versions(VersionQuery query) {
        return new Listing<>(caller.await(versionsAsync(query)), page -> caller.await(versions(query, page)));
    }

    /**
     * Fetches the first page of {@link #versions(VersionQuery)} asynchronously.
     *
     * @param query the key and the listing options
     * @return a future of the page
     */
    public CompletableFuture<Page<KeyVersion>> versionsAsync(VersionQuery query) {
        return versions(query, null);
    }

    private CompletableFuture<Page<KeyVersion>> versions(VersionQuery query, @Nullable Page<?> after) {
        StateKey key = query.key().in(namespace());
        // Later pages read the snapshot of the first page, whichever node serves them.
        Read how = after == null ? query.read() : query.read().butAtLeast(after.readTs());
        var request = ListVersionsRequest.newBuilder()
                .setNamespace(key.namespace())
                .setAgentId(key.agentId())
                .setKey(key.key())
                .setValues(query.hasValues())
                .setPageSize(query.pageSize() == 0 ? caller.options().pageSize() : query.pageSize())
                .setPageToken(after == null ? "" : after.nextToken())
                .setOptions(RequestMapper.read(how))
                .build();
        var response = caller.read(HistoryServiceGrpc.getListVersionsMethod(), request, how);
        return CallSender.map(
                response,
                page -> new Page<>(
                        page.getVersionsList().stream()
                                .map(version -> ResponseMapper.keyVersion(version, key.namespace(), values))
                                .toList(),
                        page.getReadTs(),
                        page.getNextPageToken()));
    }

    /**
     * Compares two versions of a key, one agent at two points in history, or two agents.
     *
     * @param before the old side
     * @param after the new side
     * @return the changes that transform {@code before} into {@code after}
     * @throws StatehouseException.Refused with {@code VERSION_NOT_FOUND}, {@code COMPACTED} or {@code FUTURE_POINT} if
     *     a side cannot be read
     */
    public Diff diff(DiffSide before, DiffSide after) {
        var request = DiffRequest.newBuilder()
                .setBefore(RequestMapper.side(before, namespace()))
                .setAfter(RequestMapper.side(after, namespace()))
                .setOptions(RequestMapper.read(Read.linearizable()))
                .setPageSize(caller.options().pageSize())
                .build();
        DiffResponse first = request(request);
        return new Diff(page(request, first), first.getBeforeTs(), page -> {
            var next = request.toBuilder().setPageToken(page.nextToken()).build();
            return page(next, request(next));
        });
    }

    private DiffResponse request(DiffRequest request) {
        return caller.await(caller.read(HistoryServiceGrpc.getDiffMethod(), request, Read.linearizable()));
    }

    private Page<KeyDiff> page(DiffRequest request, DiffResponse response) {
        String namespace = request.getAfter().getNamespace();
        return new Page<>(
                response.getKeysList().stream()
                        .map(diff -> ResponseMapper.keyDiff(diff, namespace, values))
                        .toList(),
                response.getAfterTs(),
                response.getNextPageToken());
    }

    /**
     * Atomically restores a key or an agent to an earlier state by making a new commit. Existing history is kept.
     *
     * <p>A concurrent change to an affected key causes a conflict. The client then retries under a new transaction ID,
     * as {@link StatehouseClient#transact} does, unless the caller supplied an ID.
     *
     * @param revert the key or agent and the state to restore
     * @return the commit and the keys that it changed
     * @throws StatehouseException.Refused with {@code CONFLICT} if every attempt conflicted; nothing was applied
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public RevertResult revert(Revert revert) {
        if (!revert.id().isEmpty()) {
            return revertOnce(revert.id(), revert);
        }
        return new ConflictLoop(caller).run(() -> revertOnce(ids.next(), revert));
    }

    private RevertResult revertOnce(String id, Revert revert) {
        var request = new RequestMapper(caller.options()).revert(id, revert);
        var response =
                caller.writeWaiting(HistoryServiceGrpc.getRevertMethod(), request, id, LargeValues.CHECKED_WITHIN);
        return ResponseMapper.revertResult(id, caller.await(response, id));
    }

    /**
     * {@return what a transaction wrote and the values that it read}
     *
     * @param transactionId the transaction ID
     * @param hasDownstream whether to also fetch all later transactions that read its writes
     * @throws StatehouseException.Refused with {@code TRANSACTION_NOT_FOUND} if no transaction was committed with the
     *     ID
     */
    public Explanation explain(String transactionId, boolean hasDownstream) {
        return explain(ExplainRequest.newBuilder().setTxnId(transactionId), hasDownstream);
    }

    /**
     * {@return the explanation of the transaction that created a version of a key}
     *
     * @param key the key
     * @param version the version
     * @param hasDownstream whether to also fetch all later transactions that read its writes
     * @throws StatehouseException.Refused with {@code VERSION_NOT_FOUND} if the version does not exist
     */
    public Explanation explain(StateKey key, long version, boolean hasDownstream) {
        return explain(ExplainRequest.newBuilder().setVersion(ref(key, version)), hasDownstream);
    }

    private VersionRef.Builder ref(StateKey key, long version) {
        StateKey full = key.in(namespace());
        return VersionRef.newBuilder()
                .setNamespace(full.namespace())
                .setAgentId(full.agentId())
                .setKey(full.key())
                .setVersion(version);
    }

    private Explanation explain(ExplainRequest.Builder request, boolean hasDownstream) {
        Read how = Read.linearizable();
        request.setDownstream(hasDownstream).setOptions(RequestMapper.read(how));
        ExplainResponse first = explain(request.build(), how);
        List<Explanation.DownstreamRead> downstream = new ArrayList<>();
        ExplainResponse page = first;
        while (true) {
            page.getDownstreamList().stream().map(ResponseMapper::downstream).forEach(downstream::add);
            if (page.getNextDownstreamPageToken().isEmpty()) {
                return ResponseMapper.explanation(first, downstream, values);
            }
            page = explain(
                    request.setDownstreamPageToken(page.getNextDownstreamPageToken())
                            .build(),
                    how);
        }
    }

    private ExplainResponse explain(ExplainRequest request, Read how) {
        return caller.await(caller.read(HistoryServiceGrpc.getExplainMethod(), request, how));
    }

    /**
     * {@return the commit that superseded a version, or null if the version is still the latest}
     *
     * @param read a read from an {@link Explanation}
     * @throws StatehouseException.Refused with {@code VERSION_NOT_FOUND} if the version does not exist or retention has
     *     removed its commit
     */
    public Explanation.@Nullable Replacement replacement(Explanation.ExplainedRead read) {
        Read how = Read.linearizable();
        var request = GetCommitRequest.newBuilder()
                .setVersion(ref(read.key(), read.version()).setTimeline(read.timeline()))
                .setOptions(RequestMapper.read(how))
                .build();
        // The request carries the version's own timeline, which may differ from this client's.
        var response = caller.await(caller.onTimeline(0).read(ActivityServiceGrpc.getGetCommitMethod(), request, how));
        return response.hasNext() ? ResponseMapper.replacement(response.getNext()) : null;
    }

    /**
     * {@return a histogram of the commits of an agent or a namespace over time}
     *
     * @param query the agent, the period and the number of buckets
     */
    public Activity activity(ActivityQuery query) {
        var request = new RequestMapper(caller.options()).activity(query);
        var response = caller.read(ActivityServiceGrpc.getGetActivityMethod(), request, query.until());
        return ResponseMapper.activity(caller.await(response));
    }

    /**
     * {@return a namespace's retention policy and its oldest readable commit}
     *
     * @param namespace the namespace
     */
    public Retention retention(String namespace) {
        Read how = Read.linearizable();
        var request = GetRetentionRequest.newBuilder()
                .setNamespace(namespace)
                .setOptions(RequestMapper.read(how))
                .build();
        return ResponseMapper.retention(
                namespace, caller.await(caller.read(HistoryServiceGrpc.getGetRetentionMethod(), request, how)));
    }

    /**
     * {@return how many conversations an idle time would delete now} It deletes nothing.
     *
     * @param namespace the namespace
     * @param idle the idle time, which need not be the policy's
     */
    public IdleExpiryPreview previewIdleExpiry(String namespace, Duration idle) {
        var request = PreviewIdleExpiryRequest.newBuilder()
                .setNamespace(namespace)
                .setIdleMs(idle.toMillis())
                .build();
        var found = caller.await(
                caller.read(HistoryServiceGrpc.getPreviewIdleExpiryMethod(), request, Read.linearizable()));
        return new IdleExpiryPreview(found.getConversations(), found.getPartial());
    }

    /**
     * Sets a namespace's retention policy. History that has been removed cannot be restored, and reads before the
     * retention floor are refused with {@code COMPACTED}.
     *
     * @param namespace the namespace
     * @param policy the new policy
     * @throws StatehouseException.Refused with {@code LIMIT_EXCEEDED} if the age or the number of namespaces exceeds
     *     its limit
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public void setRetention(String namespace, RetentionPolicy policy) {
        String id = ids.next();
        var request = SetRetentionRequest.newBuilder()
                .setNamespace(namespace)
                .setPolicy(RequestMapper.policy(policy))
                .setTxnId(id)
                .build();
        caller.await(caller.write(HistoryServiceGrpc.getSetRetentionMethod(), request, id), id);
    }

    private String namespace() {
        return caller.options().namespace();
    }
}
