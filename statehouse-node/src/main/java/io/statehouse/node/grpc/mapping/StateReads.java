package io.statehouse.node.grpc.mapping;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.OwnAgents;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.node.staging.Overlay;
import io.statehouse.node.staging.TransactionService;
import io.statehouse.proto.v1.GetStateAtVersionRequest;
import io.statehouse.proto.v1.GetStateAtVersionResponse;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.GetStatesResponse;
import io.statehouse.proto.v1.ListAgentsRequest;
import io.statehouse.proto.v1.ListAgentsResponse;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.ListKeysResponse;
import io.statehouse.proto.v1.ListNamespacesRequest;
import io.statehouse.proto.v1.ListNamespacesResponse;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ReplayRequest;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Answers read requests from a view of the state, in messages of bounded size. */
public record StateReads(
        StateService state, TransactionService transactions, LimitGuard guard, NodeLimits limits, ValueStarts starts) {
    private static final int GETS_MAX = 1_000;
    private static final int SCANS_MAX = 100;
    private static final JsonGuard JSON = new JsonGuard(Limits.DEFAULT.jsonDepthMax());

    public CompletableFuture<GetStateResponse> get(CallContext caller, GetStateRequest request) {
        Place place = place(request);
        Overlay overlay = overlay(caller, request.getOptions());
        return state.readAtOnce(
                caller,
                place.key().agent().namespace(),
                ApiMapper.readPointOnTimeline(request.getOptions()),
                view -> ResultMapper.state(view, place.key(), overlay.find(view, place.key()), place.form()));
    }

    /** The key and the value format of a single-key read. */
    public record Place(Key key, ValueForm form) {}

    /** Validates a request and returns its key and value format. */
    public Place place(GetStateRequest request) {
        Key key = checked(ApiMapper.key(
                request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId(), request.getKey()));
        return new Place(key, ValueForm.of(request.getOptions(), starts));
    }

    /** Checks read permission and looks up a key in the view. For callers that read many keys from one view. */
    public GetStateResponse find(CallContext caller, Place place, StateView view) {
        state.requireReader(caller, place.key().agent().namespace());
        return ResultMapper.state(view, place.key(), view.find(place.key()), place.form());
    }

    public CompletableFuture<GetStateAtVersionResponse> getAtVersion(
            CallContext caller, GetStateAtVersionRequest request) {
        Key key = checked(ApiMapper.key(
                request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId(), request.getKey()));
        long version = ApiMapper.unsigned(request.getVersion());
        ValueForm form = ValueForm.of(request.getOptions(), starts);
        return state.read(
                caller,
                key.agent().namespace(),
                ApiMapper.readPointOnTimeline(request.getOptions()),
                view -> ResultMapper.stateAtVersion(view, key, view.findVersion(key, version), form));
    }

    public CompletableFuture<ListKeysResponse> listKeys(CallContext caller, ListKeysRequest request) {
        Agent agent = checked(
                ApiMapper.agent(request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId()));
        Overlay overlay = overlay(caller, request.getOptions());
        PagedListing listing =
                listing(request.getPrefix(), request.getPageSize(), request.getPageToken(), request.getList());
        return state.read(caller, agent.namespace(), listing.point(request.getOptions()), view -> {
            ListPage<String> page = listing.keys(view, overlay, agent);
            ListKeysResponse.Builder response = ListKeysResponse.newBuilder()
                    .addAllKeys(page.items())
                    .setNextPageToken(listing.nextToken(view, page))
                    .setReadTs(view.at().value());
            return (listing.selection().isAll() ? response : response.setListApplied(true)).build();
        });
    }

    public CompletableFuture<ScanPrefixResponse> scan(CallContext caller, ScanPrefixRequest request) {
        Agent agent = checked(
                ApiMapper.agent(request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId()));
        Overlay overlay = overlay(caller, request.getOptions());
        ValueForm form = ValueForm.of(request.getOptions(), starts);
        PagedListing listing =
                listing(request.getPrefix(), request.getPageSize(), request.getPageToken(), request.getList());
        return state.read(
                caller,
                agent.namespace(),
                listing.point(request.getOptions()),
                view -> listing.scan(view, overlay, agent, form));
    }

    /** Reads all requested keys and scans at a single commit. */
    public CompletableFuture<GetStatesResponse> getAll(CallContext caller, GetStatesRequest request) {
        BatchRead batch = batch(caller, request);
        return state.read(
                caller, null, ApiMapper.readPointOnTimeline(request.getOptions()), view -> find(caller, batch, view));
    }

    /** Validates and authorizes a batch read. */
    public BatchRead batch(CallContext caller, GetStatesRequest request) {
        LimitGuard.atMost("getStatesKeysMax", GETS_MAX, request.getGetsCount());
        LimitGuard.atMost("getStatesScansMax", SCANS_MAX, request.getScansCount());
        int timeline = request.getOptions().getTimeline();
        ValueForm form = ValueForm.of(request.getOptions(), starts);
        Overlay overlay = overlay(caller, request.getOptions());
        List<Key> keys = request.getGetsList().stream()
                .peek(get -> requireNone(get.hasOptions(), "gets.options"))
                .map(get -> checked(ApiMapper.key(timeline, get.getNamespace(), get.getAgentId(), get.getKey())))
                .toList();
        List<BatchRead.Scan> scans = request.getScansList().stream()
                .map(scan -> scan(timeline, scan))
                .toList();
        var batch = new BatchRead(keys, scans, request.getFollow(), form, overlay);
        requireReader(caller, batch);
        return batch;
    }

    /** Executes a batch read on the view. */
    public GetStatesResponse find(CallContext caller, BatchRead batch, StateView view) {
        // Check again: access may have been revoked while the read waited.
        requireReader(caller, batch);
        return batch.read(view, limits.responseBytesMax());
    }

    private void requireReader(CallContext caller, BatchRead batch) {
        batch.namespaces().forEach(namespace -> state.requireReader(caller, namespace));
    }

    private BatchRead.Scan scan(int timeline, ScanPrefixRequest request) {
        requireNone(request.hasOptions(), "scans.options");
        requireNone(!request.getPageToken().isEmpty(), "scans.page_token");
        return new BatchRead.Scan(
                checked(ApiMapper.agent(timeline, request.getNamespace(), request.getAgentId())),
                listing(request.getPrefix(), request.getPageSize(), "", request.getList()));
    }

    private static void requireNone(boolean isSet, String field) {
        if (isSet) {
            throw Refusals.invalid(
                    field, "cannot be set for one key; the read point and the format apply to the whole request");
        }
    }

    public CompletableFuture<ListAgentsResponse> listAgents(CallContext caller, ListAgentsRequest request) {
        String namespace = ApiMapper.namespace(request.getNamespace());
        guard.checkNamespace(namespace);
        TimelineId timeline = ApiMapper.timeline(request.getOptions().getTimeline());
        PagedListing listing = listing(request.getPrefix(), request.getPageSize(), request.getPageToken());
        return state.read(caller, namespace, listing.point(request.getOptions()), view -> {
            ListPage<String> page = request.getWithoutKept()
                    ? OwnAgents.list(view, timeline, namespace, listing.request())
                    : view.agents(timeline, namespace, listing.request());
            return ListAgentsResponse.newBuilder()
                    .addAllAgentIds(page.items())
                    .setNextPageToken(listing.nextToken(view, page))
                    .setReadTs(view.at().value())
                    .build();
        });
    }

    public CompletableFuture<ListNamespacesResponse> listNamespaces(CallContext caller, ListNamespacesRequest request) {
        PagedListing listing = listing("", 0, "");
        return state.read(caller, null, ApiMapper.readPoint(request.getOptions()), view -> {
            ListPage<String> page = view.namespaces(TimelineId.MAIN, listing.request());
            listing.requireWhole(page.next());
            return ListNamespacesResponse.newBuilder()
                    .addAllNamespaces(page.items().stream()
                            .filter(namespace -> state.maySee(caller, namespace))
                            .toList())
                    .setReadTs(view.at().value())
                    .build();
        });
    }

    /** Converts the events of a replay to the messages that its request asks for. */
    public EventMapper events(ReplayRequest request) {
        boolean isOfOneAgent = !request.getAllAgents() && !request.getAllNamespaces();
        ValueForm form = ValueForm.of(request.getOptions().getFormat(), starts);
        return new EventMapper(isOfOneAgent, form, limits.responseBytesMax());
    }

    private Overlay overlay(CallContext caller, ReadOptions options) {
        if (options.getTxnId().isEmpty()) {
            return Overlay.NONE;
        }
        if (options.getAtCase() != ReadOptions.AtCase.AT_NOT_SET) {
            throw Refusals.invalid("options.txn_id", "cannot be combined with a historical read");
        }
        TxnId id = new TxnId(options.getTxnId());
        return new Overlay(id, transactions.operations(caller, id));
    }

    private Key checked(Key key) {
        guard.check(key);
        return key;
    }

    private Agent checked(Agent agent) {
        guard.check(agent);
        return agent;
    }

    private PagedListing listing(String prefix, int pageSize, String token) {
        return listing(prefix, pageSize, token, ListOptions.getDefaultInstance());
    }

    private PagedListing listing(String prefix, int pageSize, String token, ListOptions options) {
        guard.checkPrefix(prefix);
        return new PagedListing(
                prefix,
                pageSize,
                token.isEmpty() ? null : PageToken.decode(token),
                PageLimits.ofMessage(limits.responseBytesMax()),
                new Selection(options, JSON));
    }
}
