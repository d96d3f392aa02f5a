package io.statehouse.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.expiry.ManualSweep;
import io.statehouse.node.expiry.SampleThread;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.NaiveState;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.state.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Conversations under idle expiry, retention and a horizon.
 *
 * <p>The real sweep plans on the leader, and starts over after a restart or an election. Its commits stay in flight while users
 * write, and arrive in any order. Finally the users leave, and everything must expire.
 */
final class ConversationWorkload implements Workload {
    private static final Duration ID_RETENTION = Duration.ofSeconds(60);
    private static final Limits LIMITS =
            new Limits(256, 256, 1 << 10, 200, 1_000, 1 << 20, 1_000, 3, 256, ID_RETENTION);
    private static final long HORIZON_MILLIS = 2 * ID_RETENTION.toMillis();
    private static final int BUSY_ENTRIES = 250;
    private static final int ENTRIES_MAX = 2 * BUSY_ENTRIES;
    private static final int MESSAGES_MAX = 4;

    /** Small enough that most threads take several commits. */
    private static final int REMOVAL_KEYS = 5;

    private final Random random;
    private final long idleMillis;
    private final List<NaiveConversation> conversations;
    private final List<Command> inFlight = new ArrayList<>();
    private final List<TxnId> ids = new ArrayList<>();
    private ManualSweep sweep = newSweep();
    private @Nullable StateMachine sweeper;
    private long now = 1_800_000_000_000L;
    private int entries;
    private boolean isDrained;

    ConversationWorkload(Random random, SampleThread layout) {
        this.random = random;
        this.idleMillis = random.nextLong(HORIZON_MILLIS / 2, 3 * HORIZON_MILLIS);
        this.conversations = Stream.of("t0", "t1", "t2")
                .map(id -> new NaiveConversation(layout, id, idleMillis))
                .toList();
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    @Override
    public boolean hasHorizon() {
        return true;
    }

    @Override
    public boolean isDone(int steps) {
        return isDrained || entries >= ENTRIES_MAX;
    }

    @Override
    public LoggedBatch next(long index, Applied applied, Supplier<StateMachine> leader) {
        now += random.nextLong(random.nextInt(8) == 0 ? 2 * idleMillis : 2_000);
        List<Command> commands =
                entries == 0 ? policies() : entries < BUSY_ENTRIES ? busy(leader) : drain(leader.get());
        entries++;
        return new LoggedBatch(new Stamp(now, new byte[16]), 1, index, commands);
    }

    @Override
    public List<TxnId> ids() {
        return ids;
    }

    @Override
    public void check(NaiveState model, List<Reply> replies, Consumer<String> events) {
        conversations.forEach(conversation -> conversation.check(model, now, events));
        if (replies.getFirst() instanceof Reply.Conflict) {
            events.accept("removal raced");
        }
    }

    @Override
    public void checkEnd(StateMachine state) {
        assertThat(liveKeys(state)).containsExactly(NaiveConversation.CATALOG);
    }

    private List<Command> policies() {
        return List.of(
                new RaiseFeatureLevel(FeatureLevel.LATEST),
                new SetHorizon(newId(), HORIZON_MILLIS),
                new SetRetention(newId(), SampleThread.NAMESPACE, new RetentionLimits(1, 0, 0, idleMillis)),
                commit(SampleThread.puts(List.of(NaiveConversation.CATALOG + " 0"))));
    }

    private List<Command> busy(Supplier<StateMachine> leader) {
        if (random.nextInt(inFlight.isEmpty() ? 2 : 8) == 0) {
            plan(leader.get());
        }
        return random.nextInt(4) == 0 ? turn(conversations.get(random.nextInt(conversations.size()))) : upkeep();
    }

    private List<Command> turn(NaiveConversation conversation) {
        if (conversation.hasSession() && (conversation.isRunning() || random.nextBoolean())) {
            return List.of(commit(conversation.toggleRun(now)));
        }
        List<Command> commits = new ArrayList<>();
        if (random.nextInt(3) == 0) {
            commits.add(commit(conversation.toggleRun(now)));
        }
        for (int left = random.nextInt(MESSAGES_MAX); left >= 0; left--) {
            commits.add(commit(conversation.say(now)));
        }
        return Collections.unmodifiableList(commits);
    }

    private List<Command> drain(StateMachine leader) {
        for (NaiveConversation conversation : conversations) {
            if (conversation.isRunning()) {
                return List.of(commit(conversation.toggleRun(now)));
            }
        }
        isDrained = liveKeys(leader).size() == 1;
        if (inFlight.isEmpty()) {
            plan(leader);
        }
        return upkeep();
    }

    @SuppressWarnings("ReferenceEquality") // another object is another process
    private void plan(StateMachine leader) {
        if (leader != sweeper) {
            sweeper = leader;
            sweep = newSweep();
        }
        Optional.ofNullable(sweep.next(leader, idleMillis)).ifPresent(inFlight::add);
    }

    private List<Command> upkeep() {
        return inFlight.isEmpty()
                ? List.of(new RetainDue())
                : List.of(inFlight.remove(random.nextInt(inFlight.size())), new RetainDue());
    }

    private ManualSweep newSweep() {
        return new ManualSweep(SampleThread.NAMESPACE, REMOVAL_KEYS, this::newId);
    }

    private Command commit(List<KeyOperation> operations) {
        return new CommitTransaction(newId(), operations, List.of(), List.of(), CommitOrigin.NONE);
    }

    /** Returns a UUIDv7 of the simulated time. */
    private TxnId newId() {
        ids.add(new TxnId(new UUID((now << 16) | 0x7000, Long.MIN_VALUE | ids.size()).toString()));
        return ids.getLast();
    }

    private static List<String> liveKeys(StateMachine state) {
        return ManualSweep.liveKeys(state.view(), SampleThread.NAMESPACE);
    }
}
