package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.UnfinishedRuns;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.IndexedRun;
import io.statehouse.node.agent.totals.TotalsUpdate;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats, in a state that was restored to an earlier point, the holds and cancellations that came after that point. */
public final class CarriedStops {
    private final Keyspace call;
    private final StateView later;
    private final Supplier<StateView> restored;
    private final Consumer<List<KeyOperation>> commit;

    /**
     * Prepares the work for one namespace.
     *
     * @param restored returns the restored state, including the commits so far
     */
    public CarriedStops(
            Keyspace call, StateView later, Supplier<StateView> restored, Consumer<List<KeyOperation>> commit) {
        this.call = call;
        this.later = later;
        this.restored = restored;
        this.commit = commit;
    }

    /** Sets the holds that the later state has, and returns their number. A hold that was lifted later stays. */
    public int carryHolds() {
        List<KeyOperation> holds = new ArrayList<>();
        Agent agent = call.agent(ReservedKeys.HOLDS);
        Keys.forEach(later, agent, HoldScopes.KEY_PREFIX, hold -> {
            if (!Keys.hasValue(restored.get(), agent.key(hold.name()))) {
                holds.add(new KeyOperation.Put(
                        agent.key(hold.name()),
                        Objects.requireNonNull(hold.entry().value())));
            }
        });
        var gate = new KeyOperation.Put(
                HoldScopes.gate(call), DocumentBuilder.empty().toJson());
        holds.forEach(hold -> commit.accept(List.of(hold, gate)));
        return holds.size();
    }

    /** Repeats the cancellations of the later state, and returns their number. */
    public int carryCancellations() {
        return cancelRestoredRuns() + markLostRuns();
    }

    private int markLostRuns() {
        StateView view = restored.get();
        List<List<KeyOperation>> markers = new ArrayList<>();
        String cancelled = IndexedRun.byTag(RunStatus.CANCELLED.word());
        Keys.forEach(later, review(), cancelled, entry -> {
            UnfinishedRuns.Indexed lost =
                    indexedRun(later, entry.name().substring(cancelled.length()), RunStatus.CANCELLED);
            if (lost != null
                    && StoredRun.byHash(
                                    view,
                                    EventKeys.of(call, lost.sessionId()),
                                    lost.run().hash())
                            == null) {
                markers.add(LostCancellations.add(call, lost.sessionId(), lost.run(), later.wallMillis()));
            }
        });
        markers.forEach(commit);
        return markers.size();
    }

    /** Cancels the unfinished and the failed runs that are cancelled in the later state. */
    private int cancelRestoredRuns() {
        StateView view = restored.get();
        List<UnfinishedRuns.Indexed> found = new ArrayList<>();
        Keys.forEach(
                view,
                call.agent(ReservedKeys.RUNS),
                "",
                entry -> addIfCancelled(UnfinishedRuns.find(call, view, entry), found));
        String failed = IndexedRun.byTag(RunStatus.FAILED.word());
        Keys.forEach(
                view,
                review(),
                failed,
                entry -> addIfCancelled(
                        indexedRun(view, entry.name().substring(failed.length()), RunStatus.FAILED), found));
        found.forEach(run -> cancel(run.sessionId(), run.run()));
        return found.size();
    }

    private UnfinishedRuns.@Nullable Indexed indexedRun(StateView view, String position, RunStatus status) {
        IndexedRun indexed = IndexedRun.find(view, review(), position);
        StoredRun run = indexed == null
                ? null
                : StoredRun.byHash(view, EventKeys.of(call, indexed.sessionId()), indexed.runHash());
        return indexed == null || run == null || run.status() != status
                ? null
                : new UnfinishedRuns.Indexed(indexed.sessionId(), run);
    }

    private void addIfCancelled(UnfinishedRuns.@Nullable Indexed candidate, List<UnfinishedRuns.Indexed> found) {
        if (candidate == null) {
            return;
        }
        StoredRun run = candidate.run();
        StoredRun then = StoredRun.byHash(later, EventKeys.of(call, candidate.sessionId()), run.hash());
        // A session that was deleted and started again may reuse the run's id.
        if (then != null && then.status() == RunStatus.CANCELLED && then.order() == run.order()) {
            run.setCancellation(then.cancellation());
            found.add(candidate);
        }
    }

    private void cancel(String sessionId, StoredRun run) {
        StateView view = restored.get();
        EventKeys keys = EventKeys.of(call, sessionId);
        DocumentBuilder table = RunTable.withCancelled(
                Objects.requireNonNullElseGet(Keys.document(view, keys.runTable()), DocumentBuilder::empty), run);
        run.setStatus(RunStatus.CANCELLED, null, call.nowMillis(view));
        List<KeyOperation> writes = new ArrayList<>(List.of(
                new KeyOperation.Put(keys.run(run.hash()), JsonWriter.write(run.toNode())),
                new KeyOperation.Put(keys.runTable(), table.toJson()),
                new KeyOperation.Delete(UnfinishedRuns.indexKey(call, sessionId, run.hash()))));
        writes.addAll(reindex(view, sessionId, run));
        commit.accept(writes);
        Pauses.of(call, view, sessionId).stream()
                .filter(open -> run.id().equals(open.run()))
                .forEach(this::remove);
    }

    private List<KeyOperation> reindex(StateView view, String sessionId, StoredRun run) {
        IndexedRun before = IndexedRun.find(view, review(), run.position(sessionId));
        if (before == null) {
            return List.of();
        }
        var after = new IndexedRun(
                before.position(),
                sessionId,
                run.status(),
                before.costRank(),
                before.estimateRank(),
                run.activeMillis(0),
                before.tags());
        var totals = new TotalsUpdate(review());
        totals.replaceRun(before, after, run.agent(), Group.counted(run.effectiveLabels()));
        return totals.operations();
    }

    private void remove(Pauses.Open open) {
        List<KeyOperation> writes = new ArrayList<>();
        Pauses.keys(call, open).forEach(key -> writes.add(new KeyOperation.Delete(key)));
        StoredApproval approval =
                open.approval() == null ? null : StoredApproval.find(restored.get(), call.namespace(), open.approval());
        if (approval != null && approval.isUnused()) {
            writes.addAll(Withdrawals.offline(call, restored.get(), open, approval, PauseSweep.CANCELLED));
        }
        commit.accept(writes);
    }

    private Agent review() {
        return call.agent(ReservedKeys.RUN_REVIEW);
    }
}
