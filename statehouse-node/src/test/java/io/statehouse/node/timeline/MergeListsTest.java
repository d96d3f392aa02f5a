package io.statehouse.node.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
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
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.PageRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nested timelines append to, edit, delete, expire and replace one list, and merge repeatedly. The model identifies items
 * by a unique id instead of by number. Values come from a small set, so different items often look alike.
 */
class MergeListsTest {
    private static final int SEEDS = 200;
    private static final int SEEDS_IN_DEFAULT_LAYER = 50;
    private static final int STEPS = 60;
    private static final int TIMELINES_MAX = 4;
    private static final long MILLIS_PER_COMMAND = 5_000;
    private static final String NAMESPACE = "lab";
    private static final String LIST = "log";

    /** The model's value for a list's key after an append. */
    private static final String COUNTER = "#";

    @Test
    void mergesMatchTheModel() {
        check(0, SEEDS_IN_DEFAULT_LAYER);
    }

    @Tag("cluster")
    @Test
    void mergesMatchTheModelOnMoreSeeds() {
        check(SEEDS_IN_DEFAULT_LAYER, SEEDS);
    }

    private static void check(int from, int to) {
        long first = Long.getLong("statehouse.seed", System.nanoTime());
        System.out.println("MergeListsTest -Dstatehouse.seed=" + first);
        for (long seed = first + from; seed < first + to; seed++) {
            new Run(seed).run();
        }
    }

    private record Item(long id, @Nullable String value, long expiresMillis) {
        @Nullable
        String at(long millis) {
            return value == null || (expiresMillis != 0 && expiresMillis <= millis)
                    ? null
                    : value + "@" + expiresMillis;
        }

        Item deleted() {
            return new Item(id, null, 0);
        }
    }

    private static final class Branch {
        private final TimelineId timeline;
        private final @Nullable Branch parent;
        private final TreeMap<Long, Item> items = new TreeMap<>();
        private long version;
        private @Nullable String head;

        // The state at the fork or last merge, and the writes since.
        private Map<Long, Item> base = Map.of();
        private @Nullable String baseHead;
        private long baseMillis;
        private final Set<Long> appended = new TreeSet<>();
        private final Set<Long> edited = new TreeSet<>();
        private boolean isOverwritten;

        Branch(TimelineId timeline, @Nullable Branch parent) {
            this.timeline = timeline;
            this.parent = parent;
        }

        Key list() {
            return new Agent(timeline, NAMESPACE, "ada").key(LIST);
        }

        Key item(long number) {
            return KeyOperation.Append.item(list(), number);
        }

        Item get(long number) {
            return Objects.requireNonNull(items.get(number));
        }

        @Nullable
        Long numberOf(Item item) {
            return items.keySet().stream()
                    .filter(number -> get(number).id == item.id)
                    .findAny()
                    .orElse(null);
        }

        void append(Item item) {
            head = COUNTER;
            items.put(++version, item);
            appended.add(version);
        }

        void edit(long number, Item item) {
            items.put(number, item);
            if (!appended.contains(number)) {
                edited.add(number);
            }
        }

        void overwrite(@Nullable String value) {
            head = value;
            version++;
            isOverwritten = true;
        }

        void rebase(long millis) {
            base = Map.copyOf(items);
            baseHead = head;
            baseMillis = millis;
            appended.clear();
            edited.clear();
            isOverwritten = false;
        }
    }

    /** An expected difference; without an effect it can only be decided as ours. */
    private record Change(boolean isConflict, @Nullable Runnable effect) {}

    private static final class Run {
        private final long seed;
        private final Random random;
        private final StateMachine machine = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        private final List<Branch> branches = new ArrayList<>(List.of(new Branch(TimelineId.MAIN, null)));
        private long commands;

        Run(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        void run() {
            execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
            execute(new SetRetention(id(), NAMESPACE, new RetentionLimits(0, 2, 1)));
            for (int step = 0; step < STEPS; step++) {
                step(branches.get(random.nextInt(branches.size())));
            }
            commit();
            branches.forEach(this::check);
            machine.close();
        }

        private void step(Branch branch) {
            switch (random.nextInt(20)) {
                case 0, 1 -> fork(branch);
                case 2, 3, 4, 5, 6 -> merge(branch);
                case 7, 8, 9, 10 -> edit(branch);
                case 11 -> clear(branch);
                case 12 -> overwrite(branch);
                case 13 -> execute(new RetainDue());
                default -> append(branch);
            }
        }

        private void fork(Branch parent) {
            if (branches.size() < TIMELINES_MAX) {
                commit();
                long millis = now();
                var from =
                        new CreateTimeline.Fork(parent.timeline, machine.view().at());
                var made = (Reply.Committed)
                        execute(new CreateTimeline(id(), NAMESPACE, "t" + commands, from, 0, false, CommitOrigin.NONE));
                var branch =
                        new Branch(new TimelineId(made.versions().getFirst().intValue()), parent);
                branch.items.putAll(parent.items);
                branch.version = parent.version;
                branch.head = parent.head;
                branch.rebase(millis);
                branches.add(branch);
            }
        }

        private void append(Branch branch) {
            long expires = random.nextInt(4) == 0 ? now() + (2 + random.nextInt(12)) * MILLIS_PER_COMMAND : 0;
            String value = value();
            branch.append(new Item(commands, value, expires));
            Lifetime lifetime = expires == 0 ? new Lifetime.Unbounded() : new Lifetime.Until(expires);
            commit(new KeyOperation.Append(branch.list(), json(value), lifetime));
        }

        private void edit(Branch branch) {
            if (!branch.items.isEmpty()) {
                long number = List.copyOf(branch.items.keySet()).get(random.nextInt(branch.items.size()));
                String value = random.nextBoolean() ? value() : null;
                branch.edit(number, new Item(branch.get(number).id, value, 0));
                commit(write(branch.item(number), value));
            }
        }

        private void clear(Branch branch) {
            commit(new KeyOperation.DeletePrefix(branch.list().agent(), LIST));
            live(branch)
                    .forEach(number -> branch.edit(number, branch.get(number).deleted()));
            if (branch.head != null) {
                branch.overwrite(null);
            }
        }

        private void overwrite(Branch branch) {
            String value = random.nextBoolean() ? value() : null;
            branch.overwrite(value);
            commit(write(branch.list(), value));
        }

        private void merge(Branch branch) {
            Branch parent = branch.parent;
            if (parent == null) {
                return;
            }
            commit();
            long millis = now();
            Map<String, Change> expected = changes(branch, parent);
            PastViews past = new PastViews(machine);
            String agent = random.nextBoolean() ? "ada" : null;
            TimelineComparison comparison = MergeService.begin(past, NAMESPACE, branch.timeline, agent);
            boolean isDone;
            do {
                isDone = comparison.step(past);
            } while (!isDone);
            MergeService.Compared found = MergeService.end(past, comparison);
            Map<String, Boolean> conflicts = new TreeMap<>();
            expected.forEach((name, change) -> conflicts.put(name, change.isConflict));
            Map<String, Boolean> actual = new TreeMap<>();
            found.changes().forEach(change -> actual.put(change.key().name(), change.isConflict()));
            assertThat(actual).as("conflicts, seed " + seed).isEqualTo(conflicts);

            var request = new MergeService.Request(
                    NAMESPACE, branch.timeline, decide(agent, branch, expected), id(), CommitOrigin.NONE);
            // At the time of the comparison: an item that expires in between would rightly cause a conflict.
            assertThat(execute(MergeOperations.transaction(past, request, found, Limits.DEFAULT), millis))
                    .isInstanceOf(Reply.Committed.class);
            commit();
            branch.rebase(millis);
            check(parent);
        }

        /** Chooses ours or theirs, and applies the result to the model. */
        private MergeChoices decide(@Nullable String agent, Branch branch, Map<String, Change> changes) {
            boolean isTheirs = random.nextBoolean();
            boolean isListDeclined = changes.containsKey(LIST) && random.nextInt(4) == 0;
            Map<Key, MergeChoices.Decision> decisions = new HashMap<>();
            List<Runnable> effects = new ArrayList<>();
            boolean isGroup = isGroup(branch, Objects.requireNonNull(branch.parent), changes);
            changes.forEach((name, change) -> {
                if (change.effect == null || (isListDeclined && name.equals(LIST))) {
                    decisions.put(branch.list().agent().key(name), new MergeChoices.Decision.Ours());
                } else if ((isTheirs || !change.isConflict) && !(isGroup && isListDeclined)) {
                    effects.add(change.effect);
                }
            });
            effects.forEach(Runnable::run);
            return new MergeChoices(agent, isTheirs ? MergeChoices.Choice.THEIRS : MergeChoices.Choice.OURS, decisions);
        }

        private Map<String, Change> changes(Branch branch, Branch parent) {
            Map<String, Change> changes = new TreeMap<>();
            boolean hasNewItems =
                    COUNTER.equals(branch.head) || live(branch).stream().anyMatch(branch.appended::contains);
            if (branch.isOverwritten && !branch.appended.isEmpty() && hasNewItems) {
                return Map.of(LIST, new Change(true, null));
            }
            Change list = branch.isOverwritten ? overwritten(branch, parent) : appended(branch, parent);
            if (list != null) {
                changes.put(LIST, list);
            }
            for (long number : branch.edited) {
                Change change = edited(branch, parent, number);
                if (change != null) {
                    changes.put(branch.item(number).name(), change);
                }
            }
            if (isGroup(branch, parent, changes) && changes.values().stream().anyMatch(Change::isConflict)) {
                changes.replaceAll((name, change) -> new Change(true, change.effect));
            }
            return Collections.unmodifiableMap(changes);
        }

        private static boolean isGroup(Branch branch, Branch parent, Map<String, Change> changes) {
            return branch.isOverwritten
                    && changes.containsKey(LIST)
                    && (COUNTER.equals(branch.baseHead) || COUNTER.equals(parent.head));
        }

        private static @Nullable Change appended(Branch branch, Branch parent) {
            boolean isConflict =
                    parent.version > 0 && !COUNTER.equals(parent.head) && !Objects.equals(parent.head, branch.baseHead);
            return branch.appended.isEmpty()
                    ? null
                    : new Change(
                            isConflict, () -> branch.appended.forEach(number -> parent.append(branch.get(number))));
        }

        private @Nullable Change overwritten(Branch branch, Branch parent) {
            if (Objects.equals(branch.head, branch.baseHead) || Objects.equals(branch.head, parent.head)) {
                return null;
            }
            boolean isParentsList = COUNTER.equals(parent.head);
            List<Long> unknown = live(parent).stream()
                    .filter(number -> isParentsList && branch.numberOf(parent.get(number)) == null)
                    .toList();
            boolean isConflict = (isParentsList && COUNTER.equals(branch.baseHead))
                    ? !unknown.isEmpty()
                    : !Objects.equals(parent.head, branch.baseHead);
            List<Long> stale = live(branch).isEmpty() ? unknown : List.of();
            return new Change(isConflict, () -> {
                parent.overwrite(branch.head);
                stale.forEach(number -> parent.edit(number, parent.get(number).deleted()));
            });
        }

        private @Nullable Change edited(Branch branch, Branch parent, long number) {
            Item before = Objects.requireNonNull(branch.base.get(number));
            Item own = branch.get(number);
            Long there = parent.numberOf(own);
            String parents = there == null ? null : parent.get(there).at(now());
            if (Objects.equals(own.at(now()), before.at(branch.baseMillis)) || Objects.equals(own.at(now()), parents)) {
                return null;
            }
            boolean isConflict = !Objects.equals(parents, before.at(branch.baseMillis))
                    && !Objects.equals(parents, before.at(now()));
            return there == null ? new Change(true, null) : new Change(isConflict, () -> parent.edit(there, own));
        }

        private List<Long> live(Branch branch) {
            return branch.items.keySet().stream()
                    .filter(number -> branch.get(number).at(now()) != null)
                    .toList();
        }

        private void check(Branch branch) {
            Map<String, String> expected = new TreeMap<>();
            if (branch.head != null) {
                expected.put(LIST, COUNTER.equals(branch.head) ? "" + branch.version : branch.head);
            }
            live(branch).forEach(number -> expected.put(branch.item(number).name(), "" + branch.get(number).value));
            Map<String, String> actual = new TreeMap<>();
            machine.view()
                    .scan(branch.list().agent(), new PageRequest("", null, PageRequest.ALL, Long.MAX_VALUE))
                    .items()
                    .forEach(entry ->
                            actual.put(entry.name(), ("" + entry.entry().value()).replace("\"", "")));
            assertThat(actual).as("contents, seed " + seed).isEqualTo(expected);
        }

        private String value() {
            return random.nextBoolean() ? "a" : "b";
        }

        private static KeyOperation write(Key key, @Nullable String value) {
            return value == null ? new KeyOperation.Delete(key) : new KeyOperation.Put(key, json(value));
        }

        private static JsonBytes json(String text) {
            return JsonBytes.ofTrusted(("\"" + text + "\"").getBytes(StandardCharsets.UTF_8));
        }

        private long now() {
            return 1_800_000_000_000L + commands * MILLIS_PER_COMMAND;
        }

        private TxnId id() {
            return new TxnId("id-" + commands);
        }

        /** An empty commit brings the view's time up to the model's. */
        private void commit(KeyOperation... operations) {
            assertThat(execute(
                            new CommitTransaction(id(), List.of(operations), List.of(), List.of(), CommitOrigin.NONE)))
                    .isInstanceOf(Reply.Committed.class);
        }

        private Reply execute(Command command) {
            return execute(command, now() + MILLIS_PER_COMMAND);
        }

        private Reply execute(Command command, long millis) {
            commands++;
            var batch = new LoggedBatch(new Stamp(millis, new byte[] {1}), 1, commands, List.of(command));
            return machine.execute(new LogPosition(1, commands), batch).getFirst();
        }
    }
}
