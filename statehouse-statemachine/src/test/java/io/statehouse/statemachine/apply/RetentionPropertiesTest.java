package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.proof.Verification.Verdict;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Floors are where the rules say in plain words, and nothing at or above them is missed, whatever was written. */
class RetentionPropertiesTest {
    private static final int LOGS = RandomSeed.cases(6);
    private static final int BATCHES = 80;
    private static final int COMMANDS_MAX = 6;

    private final Random random = RandomSeed.random(RetentionPropertiesTest.class);

    @Test
    void theFloorIsWhereTheRulesPutItAndAllThatIsNotBelowItIsThere() {
        for (int log = 0; log < LOGS; log++) {
            RandomLog source = new RandomLog(random);
            TreeStore store = new TreeStore();
            StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
            NaiveState model = ModelComparison.model(state);
            Map<String, RetentionLimits> policies = new TreeMap<>();
            long wallMillis = 0;
            long index = 0;
            boolean isLatest = log % 3 != 0;
            if (isLatest) {
                execute(new RaiseFeatureLevel(FeatureLevel.LATEST), wallMillis, model, state);
                index++;
            }
            for (int batches = 0; batches < BATCHES; batches++) {
                LoggedBatch batch = withoutPolicies(source.batch(1 + random.nextInt(COMMANDS_MAX)));
                wallMillis = Math.max(wallMillis, batch.stamp().proposedWallMillis());
                state.execute(new LogPosition(1, index++), batch);
                model.execute(batch);
                if (batches == BATCHES / 2) {
                    index = setPolicies(model, state, policies, index);
                }
            }
            finish(wallMillis, model, state);
            new ModelComparison(model, state, random).compareAll(source.ids());
            assertIntact(state);
            for (LiveTimeline timeline : state.timelines().reversed()) {
                assertThat(state.retention(timeline.timeline(), timeline.namespace())
                                .floor())
                        .isLessThanOrEqualTo(timeline.ancestors().getLast().upTo());
                TxnId id = new TxnId("last-" + timeline.timeline().id());
                execute(
                        new DeleteTimeline(id, timeline.namespace(), timeline.timeline(), CommitOrigin.NONE),
                        wallMillis,
                        model,
                        state);
                finish(wallMillis, model, state);
            }

            for (String namespace : policies.keySet()) {
                RetentionLimits policy = policies.getOrDefault(namespace, RetentionLimits.NONE);
                CommitTs floor = state.retention(TimelineId.MAIN, namespace).floor();
                NaiveFloor wanted = new NaiveFloor(model, namespace, wallMillis);
                assertThat(floor).as("%s of %s", policy, namespace).isEqualTo(wanted.of(policy));
                wanted.keptSince.forEach((key, since) -> model.histories
                        .getOrDefault(key, List.of())
                        .forEach(entry -> assertThat(state.view().isErased(key, entry.version()))
                                .as("version %d of %s", entry.version(), key)
                                .isEqualTo(since.isAfter(entry.commitTs()))));
            }
            new ModelComparison(model, state, random).compareAll(source.ids());
            assertIntact(state);
            assertThat(Rebuild.run(store, new TreeStore()).isSame()).isTrue();
        }
    }

    private static void finish(long wallMillis, NaiveState model, StateMachine state) {
        while (state.isRetentionDue(wallMillis)) {
            execute(new RetainDue(), wallMillis, model, state);
        }
    }

    private static void execute(Command command, long wallMillis, NaiveState model, StateMachine state) {
        LoggedBatch batch = new LoggedBatch(new Stamp(wallMillis, new byte[16]), 1, 1, List.of(command));
        model.execute(batch);
        state.execute(new LogPosition(1, state.applied().index() + 1), batch);
    }

    private static LoggedBatch withoutPolicies(LoggedBatch batch) {
        List<Command> commands = batch.commands().stream()
                .filter(command -> !(command instanceof SetRetention))
                .toList();
        return new LoggedBatch(batch.stamp(), batch.proposerId(), batch.batchId(), commands);
    }

    private long setPolicies(NaiveState model, StateMachine state, Map<String, RetentionLimits> policies, long from) {
        long index = from;
        List<String> namespaces = model.histories.keySet().stream()
                .map(key -> key.agent().namespace())
                .distinct()
                .toList();
        for (String namespace : namespaces) {
            RetentionLimits policy = new RetentionLimits(rule(300_000), rule(30), rule(4));
            policies.put(namespace, policy);
            TxnId id = new TxnId("policy-" + policies.size());
            LoggedBatch batch =
                    new LoggedBatch(new Stamp(0, new byte[16]), 1, 1, List.of(new SetRetention(id, namespace, policy)));
            model.execute(batch);
            state.execute(new LogPosition(1, index++), batch);
        }
        return index;
    }

    private long rule(int max) {
        return random.nextBoolean() ? 0 : 1 + random.nextInt(max);
    }

    static void assertIntact(StateMachine state) {
        try (Verification verification = state.verify(CommitTs.ZERO)) {
            Verdict verdict = verification.next(100).verdict();
            while (verdict == null) {
                verdict = verification.next(100).verdict();
            }
            assertThat(verdict.reason()).isEmpty();
        }
    }

    /** The rules over all that ever was, without marks or bounds. */
    private static final class NaiveFloor {
        private final NaiveState model;
        private final String namespace;
        private final long wallMillis;
        private final List<CommittedTransaction> old = new ArrayList<>();
        private final Map<Key, CommitTs> keptSince = new HashMap<>();

        NaiveFloor(NaiveState model, String namespace, long wallMillis) {
            this.model = model;
            this.namespace = namespace;
            this.wallMillis = wallMillis;
            for (CommittedTransaction commit : model.commits) {
                if (commit.events().stream().anyMatch(this::isHere)
                        && commit.wallMillis() <= wallMillis - Limits.RETENTION_GRACE.toMillis()) {
                    old.add(commit);
                }
            }
        }

        private boolean isHere(KeyEvent event) {
            Agent agent = event.key().agent();
            return agent.namespace().equals(namespace) && agent.timeline().equals(TimelineId.MAIN);
        }

        CommitTs of(RetentionLimits policy) {
            CommitTs floor = CommitTs.ZERO;
            for (int index = 0; index < old.size(); index++) {
                CommittedTransaction commit = old.get(index);
                boolean isTooOld =
                        policy.maxAgeMillis() > 0 && commit.wallMillis() <= wallMillis - policy.maxAgeMillis();
                boolean isTooMany = policy.maxCommits() > 0 && index <= old.size() - policy.maxCommits();
                for (KeyEvent event :
                        commit.events().stream().filter(this::isHere).toList()) {
                    List<StoredEntry> history = model.histories.getOrDefault(event.key(), List.of());
                    if (isTooOld || isTooMany) {
                        floor = raised(floor, event.key(), history, commit.commitTs());
                    }
                    long oldest = event.version() - policy.keepVersions() + 1;
                    if (policy.keepVersions() > 0 && oldest > 1) {
                        floor = raised(
                                floor,
                                event.key(),
                                history,
                                history.get((int) oldest - 1).commitTs());
                    }
                }
            }
            return floor;
        }

        /** A commit that superseded nothing leaves the floor where it is. */
        private CommitTs raised(CommitTs floor, Key key, List<StoredEntry> history, CommitTs to) {
            keptSince.merge(key, to, (one, other) -> one.isAfter(other) ? one : other);
            boolean hasOlder = history.stream().anyMatch(entry -> to.isAfter(entry.commitTs()));
            return hasOlder && to.isAfter(floor) ? to : floor;
        }
    }
}
