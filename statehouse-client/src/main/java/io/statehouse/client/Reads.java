package io.statehouse.client;

import io.statehouse.proto.v1.GetStateAtVersionRequest;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.HealthRequest;
import io.statehouse.proto.v1.HealthResponse;
import io.statehouse.proto.v1.ListAgentsRequest;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.ListNamespacesRequest;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.VersionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the client's read-only calls. */
final class Reads {
    /** Prefix of the agent ids that are reserved for the agent layer. */
    private static final String KEPT = "@";

    private final CallSender caller;
    private final LargeValues values;

    Reads(CallSender caller) {
        this.caller = caller;
        this.values = new LargeValues(caller);
    }

    CompletableFuture<String> health() {
        var method = StatehouseServiceGrpc.getHealthMethod();
        var result = caller.read(method, HealthRequest.getDefaultInstance(), Read.local());
        return CallSender.map(result, HealthResponse::getStatus);
    }

    CompletableFuture<ServerVersion> version() {
        var method = StatehouseServiceGrpc.getVersionMethod();
        var result = caller.read(method, VersionRequest.getDefaultInstance(), Read.local());
        return CallSender.map(result, v -> new ServerVersion(v.getVersion(), v.getGitSha()));
    }

    CompletableFuture<TransactionFate> fate(String transactionId) {
        var request = GetTransactionRequest.newBuilder().setTxnId(transactionId).build();
        var result = caller.call(StatehouseServiceGrpc.getGetTransactionMethod(), request, null);
        return CallSender.map(result, fate -> ResponseMapper.fate(transactionId, fate));
    }

    CompletableFuture<Entry> get(StateKey key, Read how) {
        StateKey full = key.in(namespace());
        var observer = RunHooks.observer(caller);
        return CallSender.map(
                caller.get(request(full, how), how),
                result -> observer.saw(full, ResponseMapper.entry(full, result, values)));
    }

    /** Reads a key and converts the response on the calling thread, because the conversion may make further calls. */
    Entry awaitGet(StateKey key, Read how) {
        StateKey full = key.in(namespace());
        var response = caller.await(caller.awaited().get(request(full, how), how));
        return RunHooks.observer(caller).saw(full, ResponseMapper.entry(full, response, values));
    }

    private static GetStateRequest request(StateKey full, Read how) {
        return GetStateRequest.newBuilder()
                .setNamespace(full.namespace())
                .setAgentId(full.agentId())
                .setKey(full.key())
                .setOptions(RequestMapper.read(how))
                .build();
    }

    CompletableFuture<Entry> getVersion(StateKey key, long version) {
        StateKey full = key.in(namespace());
        var request = GetStateAtVersionRequest.newBuilder()
                .setNamespace(full.namespace())
                .setAgentId(full.agentId())
                .setKey(full.key())
                .setVersion(version)
                .setOptions(RequestMapper.read(Read.linearizable()))
                .build();
        var result = caller.read(StatehouseServiceGrpc.getGetStateAtVersionMethod(), request, Read.linearizable());
        var observer = RunHooks.observer(caller);
        return CallSender.map(result, response -> observer.saw(full, ResponseMapper.entry(full, response, values)));
    }

    CompletableFuture<Page<String>> keys(Range range, @Nullable Page<?> after) {
        var request = ListKeysRequest.newBuilder()
                .setNamespace(namespace())
                .setAgentId(range.agentId())
                .setPrefix(range.prefix())
                .setPageSize(pageSize(range))
                .setPageToken(token(after))
                .setOptions(options(range, after))
                .setList(RequestMapper.list(range))
                .build();
        var result = caller.read(StatehouseServiceGrpc.getListKeysMethod(), request, how(range, after));
        return CallSender.map(result, response -> {
            ResponseMapper.requireApplied(request.getList(), response.getListApplied());
            return new Page<>(response.getKeysList(), response.getReadTs(), response.getNextPageToken());
        });
    }

    CompletableFuture<Page<Entry>> scan(Range range, @Nullable Page<?> after) {
        var request = request(range)
                .setPageToken(token(after))
                .setOptions(options(range, after))
                .build();
        var result = caller.read(StatehouseServiceGrpc.getScanPrefixMethod(), request, how(range, after));
        var observer = RunHooks.observer(caller);
        return CallSender.map(result, response -> entries(request, response, observer));
    }

    Listing<EntryOutline> outlines(Range range, int startBytes) {
        return new Listing<>(
                caller.await(outline(range, startBytes, null)), page -> caller.await(outline(range, startBytes, page)));
    }

    /** Scans a page, returning only the first bytes of each value. */
    private CompletableFuture<Page<EntryOutline>> outline(Range range, int startBytes, @Nullable Page<?> after) {
        var request = request(range).setPageToken(token(after)).setOptions(options(range, after));
        request.getListBuilder().setStartBytes(startBytes);
        var result = caller.read(StatehouseServiceGrpc.getScanPrefixMethod(), request.build(), how(range, after));
        return CallSender.map(result, response -> page(request.getList(), response, ResponseMapper::outline));
    }

    /**
     * Reads keys and ranges at one commit. Splits the keys over several requests if their values exceed the response
     * size limit.
     */
    ReadBatch.Answer together(ReadBatch batch) {
        int keys = batch.keys().size();
        try {
            return caller.await(all(batch));
        } catch (StatehouseException.Refused e) {
            if (e.code() != RefusalCode.LIMIT_EXCEEDED || keys < 2) {
                throw e;
            }
        }
        ReadBatch.Answer first = together(new ReadBatch(batch.keys().subList(0, keys / 2), List.of(), batch.read()));
        Read sameMoment = Read.atLeast(first.readTs()).asOf(first.readTs());
        ReadBatch.Answer rest =
                together(new ReadBatch(batch.keys().subList(keys / 2, keys), batch.ranges(), sameMoment));
        List<Entry> entries = new ArrayList<>(first.entries());
        entries.addAll(rest.entries());
        return new ReadBatch.Answer(entries, rest.pages(), first.readTs());
    }

    private CompletableFuture<ReadBatch.Answer> all(ReadBatch batch) {
        var request = GetStatesRequest.newBuilder().setOptions(RequestMapper.read(batch.read()));
        for (StateKey key : batch.keys()) {
            StateKey full = key.in(namespace());
            request.addGets(GetStateRequest.newBuilder()
                    .setNamespace(full.namespace())
                    .setAgentId(full.agentId())
                    .setKey(full.key()));
        }
        batch.ranges().forEach(range -> request.addScans(request(range)));
        var result = caller.read(StatehouseServiceGrpc.getGetStatesMethod(), request.build(), batch.read());
        var observer = RunHooks.observer(caller);
        return CallSender.map(result, response -> {
            List<Entry> entries = new ArrayList<>();
            for (GetStateResponse entry : response.getGetsList()) {
                StateKey full = batch.keys().get(entries.size()).in(namespace());
                entries.add(observer.saw(full, ResponseMapper.entry(full, entry, values)));
            }
            List<Page<Entry>> pages = new ArrayList<>();
            for (ScanPrefixResponse scan : response.getScansList()) {
                pages.add(entries(request.getScans(pages.size()), scan, observer));
            }
            return new ReadBatch.Answer(entries, pages, response.getReadTs());
        });
    }

    private ScanPrefixRequest.Builder request(Range range) {
        return ScanPrefixRequest.newBuilder()
                .setNamespace(namespace())
                .setAgentId(range.agentId())
                .setPrefix(range.prefix())
                .setPageSize(pageSize(range))
                .setList(RequestMapper.list(range));
    }

    private Page<Entry> entries(ScanPrefixRequest request, ScanPrefixResponse response, RunHooks.Observer observer) {
        return page(
                request.getList(),
                response,
                entry -> observer.saw(
                        new StateKey(namespace(), request.getAgentId(), entry.getKey()),
                        ResponseMapper.entry(entry, response.getReadTs(), namespace(), values)));
    }

    private static <T> Page<T> page(
            ListOptions listOptions, ScanPrefixResponse response, Function<StateEntry, T> itemOf) {
        ResponseMapper.requireApplied(listOptions, response.getListApplied());
        List<T> items = response.getEntriesList().stream().map(itemOf).toList();
        return new Page<>(items, response.getReadTs(), response.getNextPageToken());
    }

    CompletableFuture<Page<String>> agents(Range range, @Nullable Page<?> after) {
        var request = ListAgentsRequest.newBuilder()
                .setNamespace(namespace())
                .setPrefix(range.prefix())
                .setPageSize(pageSize(range))
                .setPageToken(token(after))
                .setOptions(options(range, after))
                .setWithoutKept(range.isWithoutKept())
                .build();
        var result = caller.read(StatehouseServiceGrpc.getListAgentsMethod(), request, how(range, after));
        return CallSender.map(result, response -> {
            // Filter here too, because an older release ignores the field and lists all agents.
            List<String> ids = response.getAgentIdsList().stream()
                    .filter(id -> !range.isWithoutKept() || !id.startsWith(KEPT))
                    .toList();
            return new Page<>(ids, response.getReadTs(), response.getNextPageToken());
        });
    }

    CompletableFuture<List<String>> namespaces() {
        var request = ListNamespacesRequest.newBuilder()
                .setOptions(RequestMapper.read(Read.linearizable()))
                .build();
        var result = caller.read(StatehouseServiceGrpc.getListNamespacesMethod(), request, Read.linearizable());
        return CallSender.map(result, response -> List.copyOf(response.getNamespacesList()));
    }

    private String namespace() {
        return caller.options().namespace();
    }

    private int pageSize(Range range) {
        return range.pageSize() == 0 ? caller.options().pageSize() : range.pageSize();
    }

    private static String token(@Nullable Page<?> after) {
        return after == null ? "" : after.nextToken();
    }

    private static ReadOptions options(Range range, @Nullable Page<?> after) {
        return RequestMapper.read(how(range, after));
    }

    // The first page fixes the read timestamp, so later pages need no read index, only a node that has applied that
    // commit.
    private static Read how(Range range, @Nullable Page<?> after) {
        return after == null ? range.read() : range.read().butAtLeast(after.readTs());
    }
}
