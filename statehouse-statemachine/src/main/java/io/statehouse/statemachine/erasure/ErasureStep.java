package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.ErasureWalk;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One bounded step of an erasure.
 *
 * <p>The walk goes in rounds. A round visits every {@link Lane} of the scope and processes the commits made since the previous
 * round. Edits, merges and reverts can copy a value while the walk runs, so it continues until a round finds nothing to change. Then
 * it sweeps the rows that no commit leads to.
 */
final class ErasureStep {

    private final ErasureContext context;
    private final WriteUnit unit;
    private final ErasureBudget budget;
    private final ErasureReceipt receipt;
    private final ErasureWalk walk;
    private final ErasureScope scope;
    private final List<String> agents;
    private final CommitRewriter rewriter;
    private ErasureWalk.Round round;
    private ErasureWalk.Position position;

    ErasureStep(ErasureReceipt receipt, ErasureWalk walk, ErasureContext context, ErasureBudget budget) {
        this.context = context;
        this.unit = context.unit();
        this.budget = budget;
        this.receipt = receipt;
        this.walk = walk;
        this.scope = walk.scope();
        this.agents = scope.agents();
        this.rewriter = new CommitRewriter(scope, receipt, context, budget);
        this.round = walk.round();
        this.position = walk.position();
    }

    /**
     * Advances the walk and saves it.
     *
     * @param id of the closing commit; null = commit only if there is something to vouch for or the erasure has finished
     */
    void run(@Nullable TxnId id) {
        while (budget.hasRoom() && !isFinished()) {
            budget.operations().spend(1);
            advance();
        }
        CommitPoint point = context.committer().nextPoint();
        List<Voucher> vouchers = rewriter.vouch(point.commitTs());
        if (id != null || isFinished() || !vouchers.isEmpty()) {
            commit(id, List.of(), vouchers);
        }
        CommitPoint finished = isFinished() ? point : receipt.finished();
        Erasures.save(
                new ErasureReceipt(receipt.number(), receipt.request(), rewriter.tally(), rewriter.anchors(), finished),
                unit);
        if (isFinished()) {
            unit.delete(Table.META, ErasureCodec.runningKey(receipt.number()));
        } else {
            unit.put(
                    Table.META,
                    ErasureCodec.runningKey(receipt.number()),
                    ErasureCodec.encode(walk.at(round, position)));
        }
    }

    private boolean isFinished() {
        return position.stage() == ErasureWalk.Stage.FINISHED;
    }

    private void advance() {
        Leftovers leftovers = new Leftovers(scope, rewriter, unit);
        switch (position.stage()) {
            case COMMITS -> eraseCommits();
            case READERS -> eraseReads();
            case RELEASED_PARTS ->
                sweep(
                        Table.READERS,
                        PartCodec.allReleased(),
                        leftovers::eraseReleased,
                        scope.withNames() ? ErasureWalk.Stage.HOLDS : ErasureWalk.Stage.FINISHED);
            case HOLDS -> sweep(Table.META, leftovers.holds(), leftovers::eraseHold, ErasureWalk.Stage.REFUSALS);
            case REFUSALS ->
                sweep(
                        Table.REFUSALS,
                        KeyRange.all(),
                        leftovers::eraseRefusal,
                        walk.timelines().isEmpty() ? ErasureWalk.Stage.FINISHED : ErasureWalk.Stage.DEADLINES);
            case DEADLINES ->
                sweep(Table.DEADLINES, KeyRange.all(), leftovers::eraseDeadline, ErasureWalk.Stage.FINISHED);
            case FINISHED -> {}
        }
    }

    private Lane lane() {
        return Lane.of(scope, position.timeline(), agents.get(position.agent()), unit, budget);
    }

    /** Deletes come first, so that quotas and the key index see the values that they have counted. */
    private void eraseCommits() {
        Lane lane = lane();
        List<CommitTs> commits = new ArrayList<>();
        List<KeyEvent> deletes = new ArrayList<>();
        CommitTs reached =
                position.cursor().length == 0 ? round.from() : new CommitTs(KeyCodec.number(position.cursor()));
        CommitTs next = lane.next(reached, round.to(), unit);
        while (next != null) {
            JournalRecord record = JournalRecord.of(next, unit);
            budget.spend(record);
            List<Integer> covered = lane.covered(record.commit(), scope);
            covered.forEach(index -> addDelete(record.commit().events().get(index), deletes));
            if (!covered.isEmpty()) {
                rewriter.reserve(record);
                commits.add(next);
            }
            position = position.after(KeyCodec.ofNumber(next.value()));
            if (!budget.hasRoom()) {
                break;
            }
            next = lane.next(next, round.to(), unit);
        }
        boolean isComplete = next == null;
        if (!deletes.isEmpty()) {
            commit(null, deletes, List.of());
        }
        boolean hasChanged = false;
        for (CommitTs at : commits) {
            hasChanged |= rewriter.eraseWrites(at, lane);
        }
        if (hasChanged) {
            context.heads().forgetAll();
            round = new ErasureWalk.Round(round.from(), round.to(), true);
        }
        if (isComplete && scope.withNames() && round.isFirst()) {
            forgetDroppedNames(lane.agent());
            position = ErasureWalk.Position.startOf(ErasureWalk.Stage.READERS, position.timeline(), position.agent());
        } else if (isComplete) {
            nextLane();
        }
    }

    /** No commit may lead to these hashes any longer, so only a target that spells out the name finds them. */
    private void forgetDroppedNames(Agent agent) {
        if (!agent.timeline().equals(TimelineId.MAIN) || !HorizonCodec.wasEverSet(unit)) {
            return;
        }
        for (ErasureTarget target : scope.targetsOf(agent.id())) {
            budget.operations().spend(1);
            switch (target.kind()) {
                case AGENT -> DroppedNames.forget(agent, unit);
                case KEY, LIST -> DroppedNames.forget(agent.key(target.name()), unit);
                case NAMESPACE, PREFIX, PAST, VERSION -> {}
            }
        }
        context.heads().forgetAll();
    }

    private void addDelete(KeyEvent event, List<KeyEvent> deletes) {
        if (event instanceof KeyEvent.EntryPut put) {
            Key key = put.key();
            budget.bytes().spend(put.value().isInParts() ? put.value().weight() : 0);
            if (context.heads().exists(key.agent().timeline(), scope.namespace())
                    && context.heads().headOf(key).version() == put.version()) {
                deletes.add(new KeyEvent.EntryDeleted(key, put.version() + 1));
            }
        }
    }

    private void eraseReads() {
        for (KeyRange range : lane().readers(scope)) {
            if (!scan(Table.READERS, range, this::eraseRead)) {
                return;
            }
        }
        nextLane();
    }

    /** The range of a list's items may also hold other keys. */
    private void eraseRead(Row read) {
        if (scope.coversName(KeyCodec.keyAt(read.key(), 0))) {
            rewriter.eraseReads(KeyCodec.commitTsOfListed(read.key()));
        }
    }

    private void nextLane() {
        int timeline = position.timeline();
        int agent = position.agent() + 1;
        if (agent == agents.size()) {
            agent = 0;
            timeline = nextTimeline(timeline);
        }
        if (timeline <= Timelines.lastNumber(unit)) {
            position = ErasureWalk.Position.startOf(ErasureWalk.Stage.COMMITS, timeline, agent);
        } else if (round.hasChanged()) {
            round = new ErasureWalk.Round(round.to(), context.lastCommit(), false);
            position = ErasureWalk.Position.startOf(ErasureWalk.Stage.COMMITS, 0, 0);
        } else {
            position = ErasureWalk.Position.startOf(ErasureWalk.Stage.RELEASED_PARTS, 0, 0);
        }
    }

    /**
     * The first round must include deleted timelines, whose events keep labels and names. Later rounds skip those that were deleted
     * before the erasure began.
     */
    private int nextTimeline(int timeline) {
        if (timeline >= walk.lastTimeline()) {
            return timeline + 1;
        }
        if (!round.isFirst()) {
            return walk.timelines().stream()
                    .filter(living -> living > timeline)
                    .findFirst()
                    .orElse(walk.lastTimeline() + 1);
        }
        int next = timeline + 1;
        while (next < walk.lastTimeline() && budget.hasRoom() && !isUsed(next)) {
            budget.operations().spend(1);
            next++;
        }
        return next;
    }

    /** Whether the namespace has writes or reads on a timeline. */
    private boolean isUsed(int timeline) {
        byte[] namespace = KeyCodec.ofNamespace(new TimelineId(timeline), scope.namespace());
        return unit.get(Table.NAMESPACES, namespace) != null
                || walk.timelines().contains(timeline)
                || (scope.withNames() && unit.first(Table.READERS, KeyRange.ofPrefix(namespace)) != null);
    }

    private void sweep(Table table, KeyRange range, Consumer<Row> action, ErasureWalk.Stage next) {
        if (scan(table, range, action)) {
            position = ErasureWalk.Position.startOf(next, 0, 0);
        }
    }

    /** Processes at least one more row of a range, and returns whether it has reached the end. */
    private boolean scan(Table table, KeyRange range, Consumer<Row> action) {
        do {
            // A cursor for each row: the action may change the table.
            Row row = first(table, range.startingAt(position.resumeKey()));
            if (row == null) {
                return true;
            }
            budget.operations().spend(1);
            budget.bytes().spend((long) row.key().length + row.value().length);
            action.accept(row);
            position = position.after(row.key());
        } while (budget.hasRoom());
        return false;
    }

    private @Nullable Row first(Table table, KeyRange range) {
        byte[] end = range.to();
        if (end != null && Arrays.compareUnsigned(range.from(), end) >= 0) {
            return null;
        }
        try (Cursor cursor = unit.ascending(table, range)) {
            return cursor.advance() ? new Row(cursor.key(), cursor.value()) : null;
        }
    }

    private void commit(@Nullable TxnId id, List<KeyEvent> events, List<Voucher> vouchers) {
        CommitPoint point = context.committer().nextPoint();
        var label = new CommitOrigin.Label(Eraser.LABEL, Long.toString(receipt.number()));
        context.committer()
                .commit(
                        new CommittedTransaction(
                                point.commitTs(),
                                point.wallMillis(),
                                id == null ? new TxnId("erasure-" + point.commitTs()) : id.common(),
                                events,
                                List.of(),
                                new CommitOrigin("", "", List.of(label)),
                                scope.namespace()),
                        vouchers);
    }
}
