package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.UnfinishedRuns;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.proto.agent.RunLifecycleContract.GetRun;
import io.statehouse.proto.agent.RunLifecycleContract.ListRuns;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunPage;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and lists runs. A page examines a bounded number of them, so it may be empty before the end. */
public final class RunListing {
    private static final int LIMIT_DEFAULT = 100;
    private static final int EXAMINED_MAX = 2_000;

    /** A page ends with the run that exceeds this size, because a response is limited to 4 MiB. */
    private static final long PAGE_BYTES_MAX = 1 << 20;

    private RunListing() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(RunLifecycleContract.GET, RunListing::get),
                Method.of(RunLifecycleContract.LIST, RunListing::list));
    }

    /** Returns the status of a run, which may be derived from its lease and its pauses. */
    public static RunStatus status(MethodCall call, StateView view, String sessionId, StoredRun run) {
        return new RunViews(call, view, sessionId).status(run);
    }

    /** Returns the run of a session that started last, or null. */
    public static @Nullable StoredRun latest(StateView view, EventKeys keys) {
        var last = new PageRequest(RunTable.ORDER, null, 1, Long.MAX_VALUE, PageRequest.Order.LAST_NAME);
        return view.keys(keys.agent(), last).items().stream()
                .findFirst()
                .map(name -> StoredRun.byHash(view, keys, name.substring(name.lastIndexOf('/') + 1)))
                .orElse(null);
    }

    /** Describes those of a session's latest runs that a commit has ended, oldest first. */
    static List<RunInfo> endedAt(MethodCall call, StateView view, String sessionId, CommitTs at) {
        EventKeys keys = EventKeys.of(call, sessionId);
        var views = new RunViews(call, view, sessionId);
        var last = new PageRequest(RunTable.ORDER, null, EXAMINED_MAX, Long.MAX_VALUE, PageRequest.Order.LAST_NAME);
        return view.keys(keys.agent(), last).items().reversed().stream()
                .map(name -> StoredRun.byHash(view, keys, name.substring(name.lastIndexOf('/') + 1)))
                .filter(Objects::nonNull)
                .filter(run -> Objects.requireNonNull(view.find(keys.run(run.hash())))
                        .commitTs()
                        .equals(at))
                .map(run -> views.describe(run, run.status()))
                .toList();
    }

    private static RunInfo get(MethodCall call, GetRun request) {
        return call.read(view -> {
            StoredRun run = StoredRun.find(view, EventKeys.of(call, request.sessionId()), request.id());
            if (run == null) {
                throw MethodCall.notFound("run", request.id());
            }
            return new RunViews(call, view, request.sessionId()).describeWithInput(run);
        });
    }

    private static RunPage list(MethodCall call, ListRuns request) {
        String sessionId = request.sessionId();
        Agent agent = sessionId == null
                ? call.agent(ReservedKeys.RUNS)
                : EventKeys.of(call, sessionId).agent();
        var scan =
                new PageRequest(sessionId == null ? "" : RunTable.ORDER, request.after(), EXAMINED_MAX, PAGE_BYTES_MAX);
        return call.read(view -> page(call, view, request, view.scan(agent, scan)));
    }

    private static RunPage page(MethodCall call, StateView view, ListRuns request, ListPage<NamedEntry> entries) {
        int limit = Defaults.limit(request.limit(), LIMIT_DEFAULT);
        Map<String, RunViews> sessions = new HashMap<>();
        List<RunInfo> runs = new ArrayList<>();
        long bytes = 0;
        String last = null;
        for (NamedEntry entry : entries.items()) {
            if (runs.size() == limit || bytes > PAGE_BYTES_MAX) {
                return new RunPage(runs, last);
            }
            last = entry.name();
            UnfinishedRuns.Indexed found = find(call, view, request.sessionId(), entry);
            if (found == null
                    || (request.agent() != null
                            && !request.agent().equals(found.run().agent()))) {
                continue;
            }
            RunViews views = sessions.computeIfAbsent(found.sessionId(), id -> new RunViews(call, view, id));
            RunStatus status = views.status(found.run());
            if (request.status() == null || request.status() == status) {
                runs.add(views.describe(found.run(), status));
                bytes += JsonWriter.write(ContractCodec.encode(runs.getLast())).length();
            }
        }
        return new RunPage(runs, entries.next());
    }

    private static UnfinishedRuns.@Nullable Indexed find(
            MethodCall call, StateView view, @Nullable String sessionId, NamedEntry entry) {
        if (sessionId == null) {
            return UnfinishedRuns.find(call, view, entry);
        }
        String hash = entry.name().substring(entry.name().lastIndexOf('/') + 1);
        StoredRun run = StoredRun.byHash(view, EventKeys.of(call, sessionId), hash);
        return run == null ? null : new UnfinishedRuns.Indexed(sessionId, run);
    }
}
