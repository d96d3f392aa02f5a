package io.statehouse.node.expiry;

import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a sweep when a test says so, and lists what they leave. */
public final class ManualSweep {
    private static final PageRequest ALL = new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE);

    private final NamespaceSweep sweep;

    /** @param keysMax the most keys of a thread that one commit deletes */
    public ManualSweep(String namespace, int keysMax, Supplier<TxnId> ids) {
        this.sweep = new NamespaceSweep(namespace, keysMax, ids);
    }

    /** Starts a pass if one is due, and returns its next commit; null once it has ended. */
    public @Nullable CommitTransaction next(StateMachine machine, long idleMillis) {
        sweep.startIfDue(idleMillis, machine.logWallMillis());
        Removal removal = null;
        while (removal == null && sweep.isRunning()) {
            removal = sweep.next(machine);
        }
        return removal == null ? null : removal.transaction();
    }

    public static TxnId newId() {
        return new TxnId(UUID.randomUUID().toString());
    }

    /** Sets the policy and runs one whole pass. */
    public static void pass(ReplicatedLog log, String namespace, Duration idle) {
        log.propose(new SetRetention(newId(), namespace, new RetentionLimits(0, 0, 0, idle.toMillis())))
                .join();
        var sweep = new NamespaceSweep(namespace, IdleThreads.KEYS_MAX, ManualSweep::newId);
        sweep.startIfDue(idle.toMillis(), log.logTime().millis());
        while (sweep.isRunning()) {
            Removal removal = log.query(machine -> Optional.ofNullable(sweep.next(machine)))
                    .orElse(null);
            Reply reply =
                    removal == null ? null : log.propose(removal.transaction()).join();
            if (reply != null && !(reply instanceof Reply.Committed)) {
                sweep.refused(reply);
            }
        }
    }

    /** Plans the next commit of a session's expiry. It sets no policy, so the node's own sweep does not interfere. */
    public static Optional<CommitTransaction> planSession(
            ReplicatedLog log, String namespace, String id, Duration idle) {
        return log.query(machine -> {
            CommitTs cutoff = machine.journal().latestAt(machine.logWallMillis() - idle.toMillis());
            var state = new IdleState(
                    machine, machine.view(), namespace, cutoff, List.of(), ManualSweep::newId, new UnsettledCalls());
            return Optional.ofNullable(IdleSessions.plan(state, id)).map(Removal::transaction);
        });
    }

    /** Returns the keys that have a value, each as its agent and its name. */
    public static List<String> liveKeys(StateView view, String namespace) {
        return view.agents(TimelineId.MAIN, namespace, ALL).items().stream()
                .flatMap(agent -> view.keys(new Agent(namespace, agent), ALL).items().stream()
                        .map(name -> agent + " " + name))
                .toList();
    }

    /** Returns a random source, and prints the seed that reproduces it. */
    public static Random random(Class<?> test) {
        long seed = Long.getLong("statehouse.seed", new Random().nextLong());
        System.out.println(test.getSimpleName() + " -Dstatehouse.seed=" + seed);
        return new Random(seed);
    }
}
