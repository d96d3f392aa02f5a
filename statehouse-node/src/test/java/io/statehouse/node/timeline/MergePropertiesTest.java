package io.statehouse.node.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Timelines of timelines are written, merged with random choices and deleted, while retention is at work; a model of maps says what each holds. */
class MergePropertiesTest {
    private static final int RUNS = 12;
    private static final int STEPS = 150;
    private static final int TIMELINES_MAX = 6;
    private static final int KEYS = 6;
    private static final int VALUES = 4;
    private static final long MILLIS_BY_COMMAND = 5_000;
    private static final String NAMESPACE = "lab";
    private static final String LIST = "list";
    private static final String AGENT = "ada";

    private final long seed = Long.getLong("statehouse.seed", System.nanoTime());
    private final Random random = new Random(seed);

    /** What a timeline holds, and held when it was made or last merged. Without a parent it is main. */
    private static final class Branch {
        private final TimelineId timeline;
        private final @Nullable Branch parent;
        private final Map<String, String> values;
        private final List<String> items;
        private Map<String, String> base;
        private int baseItems;

        private Branch(TimelineId timeline, @Nullable Branch parent) {
            this.timeline = timeline;
            this.parent = parent;
            this.values = parent == null ? new TreeMap<>() : new TreeMap<>(parent.values);
            this.items = parent == null ? new ArrayList<>() : new ArrayList<>(parent.items);
            this.base = new TreeMap<>(values);
            this.baseItems = items.size();
        }

        /** The keys that a merge would change, and whether the parent has changed them too. */
        private Map<String, Boolean> differences() {
            Branch above = Objects.requireNonNull(parent);
            Set<String> names = new HashSet<>(values.keySet());
            names.addAll(base.keySet());
            Map<String, Boolean> differences = new TreeMap<>();
            for (String name : names) {
                String own = values.get(name);
                if (!Objects.equals(own, base.get(name)) && !Objects.equals(own, above.values.get(name))) {
                    differences.put(name, !Objects.equals(above.values.get(name), base.get(name)));
                }
            }
            if (items.size() > baseItems) {
                differences.put(LIST, false);
            }
            return differences;
        }
    }

    private StateMachine machine = StateMachine.open(new TreeStore(), Limits.DEFAULT);
    private final List<Branch> branches = new ArrayList<>();
    private long commands;

    @Test
    void everyTimelineHoldsWhatTheModelSays() {
        System.out.println("MergePropertiesTest -Dstatehouse.seed=" + seed);
        for (int run = 0; run < RUNS; run++) {
            machine = StateMachine.open(new TreeStore(), Limits.DEFAULT);
            branches.clear();
            branches.add(new Branch(TimelineId.MAIN, null));
            execute(new SetRetention(id(), NAMESPACE, new RetentionLimits(0, 2, 1)));
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            branches.forEach(this::compare);
            machine.close();
        }
    }

    @Test
    void aValueThatHasReachedItsDeadlineWasNotChangedByTheParent() {
        Branch main = new Branch(TimelineId.MAIN, null);
        commit(new KeyOperation.Put(key(main, "k"), json("old"), MILLIS_BY_COMMAND + 1));
        fork(main);
        Branch branch = branches.getLast();
        commit(new KeyOperation.Put(key(branch, "k"), json("new")));

        assertThat(text(machine.view().find(key(main, "k")))).isNull();
        assertThat(conflicts(compared(new PastViews(machine), branch, null))).isEqualTo(Map.of("k", false));
    }

    @Test
    void aDocumentThatAMergeHasCountedOnWasNotChangedByTheParent() {
        Branch main = new Branch(TimelineId.MAIN, null);
        commit(document(main, 1, "first"));
        fork(main);
        Branch branch = branches.getLast();
        commit(document(main, 5, "here"));
        commit(document(branch, 2, "there"));
        assertThat(conflicts(compared(new PastViews(machine), branch, null))).isEqualTo(Map.of("state/guild", true));
        merge(branch, MergeChoices.Choice.THEIRS);

        commit(document(branch, 3, "there again"));

        assertThat(conflicts(compared(new PastViews(machine), branch, null))).isEqualTo(Map.of("state/guild", false));
    }

    @Test
    void aSessionThatAMergeHasLeftToTheParentIsAConflictUntilItsEventsAreTaken() {
        Branch main = new Branch(TimelineId.MAIN, null);
        commit(event(main));
        fork(main);
        Branch branch = branches.getLast();
        commit(event(branch));
        commit(event(main));
        merge(branch, MergeChoices.Choice.OURS);

        commit(event(branch));
        assertThat(conflicts(compared(new PastViews(machine), branch, null))).isEqualTo(Map.of("events", true));
        merge(branch, MergeChoices.Choice.THEIRS);

        commit(event(branch));
        assertThat(conflicts(compared(new PastViews(machine), branch, null))).isEqualTo(Map.of("events", false));
    }

    private static KeyOperation event(Branch branch) {
        return new KeyOperation.Append(new Agent(branch.timeline, NAMESPACE, "@events:s").key("events"), json("event"));
    }

    private void merge(Branch branch, MergeChoices.Choice conflicts) {
        PastViews past = new PastViews(machine);
        MergeService.Request request = request(branch, new MergeChoices(null, conflicts, Map.of()));
        assertThat(execute(MergeOperations.transaction(past, request, compared(past, branch, null), Limits.DEFAULT)))
                .isInstanceOf(Reply.Committed.class);
    }

    private static KeyOperation document(Branch branch, int version, String state) {
        String json = "{\"version\":" + version + ",\"state\":{\"step\":\"" + state + "\"}}";
        return new KeyOperation.Put(
                new Agent(branch.timeline, NAMESPACE, "@guild:g").key("state/guild"),
                JsonBytes.ofTrusted(json.getBytes(StandardCharsets.UTF_8)));
    }

    private void step() {
        Branch branch = branches.get(random.nextInt(branches.size()));
        switch (random.nextInt(12)) {
            case 0 -> fork(branch);
            case 1 -> delete(branch);
            case 2, 3 -> merge(branch);
            case 4 -> execute(new RetainDue());
            case 5, 6 -> append(branch);
            default -> write(branch);
        }
    }

    private void fork(Branch parent) {
        if (branches.size() < TIMELINES_MAX) {
            Reply made = execute(new CreateTimeline(
                    id(),
                    NAMESPACE,
                    "t" + commands,
                    new CreateTimeline.Fork(parent.timeline, null),
                    0,
                    false,
                    CommitOrigin.NONE));
            int number = ((Reply.Committed) made).versions().getFirst().intValue();
            branches.add(new Branch(new TimelineId(number), parent));
        }
    }

    private void delete(Branch branch) {
        boolean isParent = branches.stream().anyMatch(other -> other.parent == branch);
        if (branch.parent != null && !isParent) {
            assertThat(execute(new DeleteTimeline(id(), NAMESPACE, branch.timeline, CommitOrigin.NONE)))
                    .isInstanceOf(Reply.Committed.class);
            branches.remove(branch);
        }
    }

    private void write(Branch branch) {
        String name = "k" + random.nextInt(KEYS);
        if (random.nextInt(4) == 0) {
            branch.values.remove(name);
            commit(new KeyOperation.Delete(key(branch, name)));
        } else {
            String value = "" + random.nextInt(VALUES);
            branch.values.put(name, value);
            commit(new KeyOperation.Put(key(branch, name), json(value)));
        }
    }

    private void append(Branch branch) {
        String item = "" + commands;
        branch.items.add(item);
        commit(new KeyOperation.Append(key(branch, LIST), json(item)));
    }

    private void merge(Branch branch) {
        Branch parent = branch.parent;
        if (parent == null) {
            return;
        }
        PastViews past = new PastViews(machine);
        // The model has one agent: to merge it by itself is to merge all, and either may follow the other.
        String agent = random.nextBoolean() ? AGENT : null;
        MergeService.Compared found = compared(past, branch, agent);
        Map<String, Boolean> expected = branch.differences();
        assertThat(conflicts(found)).isEqualTo(expected);
        if (expected.containsValue(true)) {
            var refuse = request(branch, new MergeChoices(agent, MergeChoices.Choice.REFUSE, Map.of()));
            assertThatThrownBy(() -> MergeOperations.transaction(past, refuse, found, Limits.DEFAULT))
                    .hasMessageContaining("was changed on the timeline and on its parent");
        }
        MergeChoices choices = choices(agent, branch, expected);
        CommitTransaction merge = MergeOperations.transaction(past, request(branch, choices), found, Limits.DEFAULT);
        assertThat(execute(merge)).isInstanceOf(Reply.Committed.class);
        branch.base = new TreeMap<>(branch.values);
        branch.baseItems = branch.items.size();
    }

    private static MergeService.Compared compared(PastViews past, Branch branch, @Nullable String agent) {
        TimelineComparison comparison = MergeService.begin(past, NAMESPACE, branch.timeline, agent);
        boolean isOver;
        do {
            isOver = comparison.step(past);
        } while (!isOver);
        return MergeService.end(past, comparison);
    }

    /** The keys that a merge would change, and whether each is a conflict. */
    private static Map<String, Boolean> conflicts(MergeService.Compared found) {
        Map<String, Boolean> conflicts = new TreeMap<>();
        found.changes().forEach(change -> conflicts.put(change.key().name(), change.isConflict()));
        return conflicts;
    }

    private MergeService.Request request(Branch branch, MergeChoices choices) {
        return new MergeService.Request(NAMESPACE, branch.timeline, choices, id(), CommitOrigin.NONE);
    }

    /** Decides some keys by themselves, and does in the model what the merge must do. */
    private MergeChoices choices(@Nullable String agent, Branch branch, Map<String, Boolean> differences) {
        Branch parent = Objects.requireNonNull(branch.parent);
        boolean isTheirs = random.nextBoolean();
        Map<Key, MergeChoices.Decision> decisions = new HashMap<>();
        differences.forEach((name, isConflict) -> {
            Key key = key(branch, name);
            int decision = random.nextInt(name.equals(LIST) ? 2 : 5);
            boolean isTaken = !isConflict || isTheirs;
            if (decision == 1) {
                isTaken = random.nextBoolean();
                decisions.put(key, isTaken ? new MergeChoices.Decision.Theirs() : new MergeChoices.Decision.Ours());
            }
            if (decision == 2) {
                decisions.put(key, new MergeChoices.Decision.Other(json("other")));
                parent.values.put(name, "other");
            } else if (isTaken && name.equals(LIST)) {
                parent.items.addAll(branch.items.subList(branch.baseItems, branch.items.size()));
            } else if (isTaken && branch.values.get(name) == null) {
                parent.values.remove(name);
            } else if (isTaken) {
                parent.values.put(name, branch.values.get(name));
            }
        });
        return new MergeChoices(agent, isTheirs ? MergeChoices.Choice.THEIRS : MergeChoices.Choice.OURS, decisions);
    }

    private void compare(Branch branch) {
        var view = machine.view();
        for (int number = 0; number < KEYS; number++) {
            String name = "k" + number;
            assertThat(text(view.find(key(branch, name)))).isEqualTo(branch.values.get(name));
        }
        List<String> items = new ArrayList<>();
        for (int number = 1; number <= branch.items.size(); number++) {
            items.add(text(view.find(KeyOperation.Append.item(key(branch, LIST), number))));
        }
        assertThat(items).isEqualTo(branch.items);
    }

    private static @Nullable String text(@Nullable StoredEntry entry) {
        return entry == null || entry.value() == null
                ? null
                : entry.value().toString().replace("\"", "");
    }

    private static JsonBytes json(String text) {
        return JsonBytes.ofTrusted(("\"" + text + "\"").getBytes(StandardCharsets.UTF_8));
    }

    private static Key key(Branch branch, String name) {
        return new Agent(branch.timeline, NAMESPACE, AGENT).key(name);
    }

    private TxnId id() {
        return new TxnId("id-" + commands);
    }

    private void commit(KeyOperation operation) {
        assertThat(execute(new CommitTransaction(id(), List.of(operation), List.of(), List.of(), CommitOrigin.NONE)))
                .isInstanceOf(Reply.Committed.class);
    }

    private Reply execute(Command command) {
        commands++;
        var stamp = new Stamp(1_800_000_000_000L + commands * MILLIS_BY_COMMAND, new byte[] {1});
        var batch = new LoggedBatch(stamp, 1, commands, List.of(command));
        return machine.execute(new LogPosition(1, commands), batch).getFirst();
    }
}
