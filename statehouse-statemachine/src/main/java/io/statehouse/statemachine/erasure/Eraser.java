package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.ErasureWalk;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Starts erasures and advances the running ones. */
public final class Eraser {
    /** The label of the commits that an erasure makes; its value is the erasure's number. */
    public static final String LABEL = "statehouse.erasure";

    private final ErasureContext context;
    private final WriteUnit unit;
    private final ErasureBudget budget;

    public Eraser(ErasureContext context, ErasureBudget budget) {
        this.context = context;
        this.unit = context.unit();
        this.budget = budget;
    }

    /** Starts an erasure and takes its first step, which ends with a commit under the request's id. */
    public Reply begin(Erase erase) {
        int running = runningNumbers().size();
        if (running >= Limits.RUNNING_ERASURES_MAX) {
            return new Reply.LimitExceeded(Limits.RUNNING_ERASURES, Limits.RUNNING_ERASURES_MAX, running + 1L);
        }
        ErasureScope scope = erase.scope();
        long nowMillis = context.committer().nextPoint().wallMillis();
        int level = context.heads().featureLevel();
        var request = new ErasureReceipt.Request(
                erase.txnId().value(),
                scope.namespace(),
                scope.withNames(),
                erase.reason(),
                erase.actor(),
                nowMillis,
                level,
                level < FeatureLevel.HORIZON_IN_RECEIPTS
                        ? 0
                        : HorizonCodec.read(unit).removals());
        long number = begin(request, scope, erase.txnId());
        return new Reply.Committed(context.lastCommit(), nowMillis, List.of(number), false);
    }

    /**
     * Starts an erasure and returns its number.
     *
     * @param id of the commit that ends the first step; null = a generated one
     */
    public long begin(ErasureReceipt.Request request, ErasureScope scope, @Nullable TxnId id) {
        long number = new Erasures(unit).lastNumber() + 1;
        unit.put(Table.META, ErasureCodec.countKey(), KeyCodec.ofNumber(number));
        List<Integer> timelines = Timelines.all(unit, scope.namespace()).stream()
                .map(living -> living.timeline().id())
                .sorted()
                .toList();
        ErasureWalk walk = new ErasureWalk(
                resolve(scope, context.heads()),
                timelines,
                Timelines.lastNumber(unit),
                new ErasureWalk.Round(CommitTs.ZERO, context.lastCommit(), false),
                ErasureWalk.Position.startOf(ErasureWalk.Stage.COMMITS, 0, 0));
        new ErasureStep(ErasureReceipt.begun(number, request), walk, context, budget).run(id);
        return number;
    }

    /** Advances the running erasures, oldest first. All but the last get half of what is left, so a large one starves no other. */
    public void tick() {
        List<Long> numbers = runningNumbers();
        for (int index = 0; index < numbers.size() && budget.hasRoom(); index++) {
            long number = numbers.get(index);
            byte[] walk = Objects.requireNonNull(unit.get(Table.META, ErasureCodec.runningKey(number)));
            ErasureBudget share = index == numbers.size() - 1 ? budget : budget.half();
            ErasureReceipt receipt = Objects.requireNonNull(new Erasures(unit).find(number));
            new ErasureStep(receipt, ErasureCodec.decodeWalk(walk), context, share).run(null);
            budget.bytes().spend(walk.length);
        }
    }

    private List<Long> runningNumbers() {
        List<Long> numbers = new ArrayList<>();
        try (Cursor cursor = unit.ascending(Table.META, ErasureCodec.running())) {
            while (cursor.advance()) {
                numbers.add(ErasureCodec.numberOfRunning(cursor.key()));
            }
        }
        return numbers;
    }

    /** Fixes the version that each target for the past of a key spares. */
    static ErasureScope resolve(ErasureScope scope, KeyHeads heads) {
        List<ErasureTarget> targets = new ArrayList<>();
        for (ErasureTarget target : scope.targets()) {
            boolean isOpen = target.kind() == ErasureTarget.Kind.PAST && target.version() == 0;
            Key key = new Agent(scope.namespace(), target.agent()).key(target.name());
            targets.add(isOpen ? target.sparing(Math.max(1, heads.headOf(key).version())) : target);
        }
        return new ErasureScope(scope.namespace(), targets, scope.withNames());
    }
}
