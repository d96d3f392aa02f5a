package io.statehouse.node.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.simulation.GuardModel.Call;
import io.statehouse.node.agent.simulation.GuardModel.Claim;
import io.statehouse.node.agent.simulation.GuardModel.Limit;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * One seed: a few runs pay overlapping invoices while the seed chooses each next step and fault. The faults then stop, every run must
 * end, and the register and the limit's sums must equal the bank's statement.
 */
final class GuardSimulation {
    static final List<String> KEYS = List.of("A", "B", "C", "D", "E");

    private static final List<String> USERS = List.of("uma", "vic");
    private static final List<Integer> AMOUNTS = List.of(200, 300, 300, 600, 700);
    private static final int RUNS = 4;
    private static final int STEPS = 120;
    private static final int WORKERS_MAX = 4;
    private static final int ROUNDS_MAX = 20;

    final SplittableRandom random;
    final SimulatedNode node;
    final GuardModel model;

    /** The sessions whose runs a worker has found completed or cancelled. */
    final Set<String> ended = new HashSet<>();

    private final People people;
    private final Map<String, Integer> counts;
    private final Map<String, List<Call>> runs = new TreeMap<>();
    private final List<Worker> workers = new ArrayList<>();

    /** Commits, retries and requests to the bank that are on their way. */
    private final List<Runnable> inFlight = new ArrayList<>();

    private @Nullable TreeStore backup;
    private boolean hasFaults = true;
    private boolean isRestored;
    private int attempts;

    /** @param counts receives how often each verdict occurred */
    GuardSimulation(long seed, Map<String, Integer> counts) {
        this.counts = counts;
        random = new SplittableRandom(seed);
        node = new SimulatedNode(random.split());
        model = new GuardModel(
                node.clock, chance(80) ? new Limit(any(List.of(600, 900, 1200)), chance(40), random.nextInt(3)) : null);
        people = new People(this);
    }

    void run() {
        setUp();
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        requireRegister();
        drain();
        assertThat(people.unusedApprovals())
                .as("approvals that outlive their runs")
                .map(DocumentBuilder::toText)
                .isEmpty();
        assertThat(requireRegister()).as("rows without a known outcome").isEmpty();
        requireExactSums();
    }

    private void setUp() {
        long sinceMidnight = node.clock.millis() % Duration.ofDays(1).toMillis();
        node.pass(Duration.ofDays(1).minusMillis(sinceMidnight).minusMinutes(chance(25) ? 1 : 600));
        node.call("budget.set", "{'budget':'namespace','calls':" + GuardModel.MODEL_CALLS_MAX + "}");
        Limit limit = model.limit;
        if (limit != null) {
            String over = limit.approvers() == 0 ? "'refuse'" : "'ask','approvers':" + limit.approvers();
            node.call(
                    "limits.set",
                    "{'name':'daily','tools':['pay'],'amount':'amount','per':'day','max':'%d','by':[%s],'over':%s}"
                            .formatted(limit.max(), limit.isByUser() ? "'label:user'" : "", over));
        }
        List<Integer> prices = KEYS.stream().map(key -> any(AMOUNTS)).toList();
        for (int number = 0; number < RUNS; number++) {
            String user = chance(75) ? USERS.getFirst() : USERS.getLast();
            List<Call> calls = new ArrayList<>();
            boolean isDirect = chance(35);
            String session = (isDirect ? "statehouse-call/pay/" : "s") + number;
            for (int step = isDirect ? 1 : random.nextInt(2); step < 2; step++) {
                int key = random.nextInt(KEYS.size());
                calls.add(new Call(
                        session, "c" + step, user, KEYS.get(key), chance(85) ? prices.get(key) : any(AMOUNTS)));
            }
            runs.put(session, calls);
        }
    }

    private void step() {
        if (!inFlight.isEmpty() && chance(25)) {
            deliver(inFlight.remove(random.nextInt(inFlight.size())));
        } else if (chance(28)) {
            disturb();
        } else if (workers.isEmpty() || (workers.size() < WORKERS_MAX && chance(20))) {
            workers.add(newWorker(any(List.copyOf(runs.keySet()))));
        } else {
            Worker worker = any(workers);
            if (!worker.step() || chance(3)) {
                workers.remove(worker);
            }
        }
    }

    /** The holds of {@link #disturb} seldom fall between a claim's decision and its commit, so some are aimed there. */
    private void deliver(Runnable message) {
        boolean isOvertaken = model.holds.isEmpty() && chance(10);
        if (isOvertaken) {
            people.hold("tool:pay");
        }
        message.run();
        if (isOvertaken) {
            people.liftHolds();
        }
    }

    private void disturb() {
        int choice = random.nextInt(100);
        if (choice < 36) {
            List<DocumentBuilder> approvals = people.unusedApprovals();
            if (!approvals.isEmpty()) {
                people.decide(any(approvals), any(People.NAMES), chance(85));
            }
        } else if (choice < 56) {
            node.pass(chance(3) ? Duration.ofHours(2) : Duration.ofSeconds(any(List.of(1, 5, 16, 31))));
        } else if (choice < 62) {
            people.reconcile();
        } else if (choice < 65) {
            people.hold(chance(50) ? "tool:pay" : GuardModel.holdOn(any(USERS)));
        } else if (choice < 79) {
            people.liftHolds();
            releaseRestored();
        } else if (choice < 81) {
            people.cancel(any(List.copyOf(runs.keySet())));
        } else if (choice < 91) {
            callModel(node.new Request("", "budget.reserve", "{'calls':1,'ttl_ms':86400000}", () -> {}));
        } else if (backup == null) {
            backup = node.backUp();
        } else if (chance(40)) {
            restore(backup);
        }
    }

    /** A new attempt may compute another amount for a call. */
    private Worker newWorker(String session) {
        List<Call> calls = Objects.requireNonNull(runs.get(session));
        calls.replaceAll(
                call -> fault(8) ? new Call(session, call.step(), call.user(), call.key(), any(AMOUNTS)) : call);
        return new Worker(this, "w" + ++attempts, List.copyOf(calls));
    }

    private void callModel(SimulatedNode.Request reserve) {
        DocumentBuilder reservation = send(reserve);
        if (reservation.text("failure").equals("OUTCOME_UNKNOWN")) {
            later(() -> callModel(reserve));
        } else if (reservation.has("id")) {
            model.callModel();
            node.call("budget.settle", "{'id':'" + reservation.text("id") + "','calls':1}");
        }
    }

    /** The workers are stopped first, as the manual demands. */
    private void restore(TreeStore point) {
        workers.clear();
        inFlight.clear();
        ended.clear();
        model.giveUpAll();
        node.restore(point);
        backup = null;
        isRestored = true;
        count("restore");
    }

    private void releaseRestored() {
        if (isRestored) {
            people.releaseRestored();
        }
    }

    private void drain() {
        hasFaults = false;
        node.trace.add("the faults stop");
        while (!inFlight.isEmpty()) {
            inFlight.removeFirst().run();
        }
        people.liftHolds();
        for (int round = 0; round == 0 || ended.size() < runs.size(); round++) {
            assertThat(round).as("rounds without faults until every run ends").isLessThan(ROUNDS_MAX);
            node.pass(Duration.ofMinutes(1));
            // A run that had failed at the release waits for another when it is resumed.
            releaseRestored();
            people.reconcile();
            for (DocumentBuilder approval : people.unusedApprovals()) {
                if (approval.text("status").equals("pending") && !ended.contains(approval.text("session"))) {
                    People.NAMES.forEach(person -> people.decide(approval, person, true));
                }
            }
            runs.keySet().stream()
                    .filter(session -> !ended.contains(session))
                    .map(this::newWorker)
                    .forEach(this::finish);
        }
        node.pass(Duration.ofMinutes(1));
        people.reconcile();
    }

    /** A worker that waits for time to pass is left to the next round. */
    private void finish(Worker worker) {
        int steps = 0;
        while (worker.step() && steps < ROUNDS_MAX) {
            if (++steps % 5 == 0 && !KEYS.stream().anyMatch(model::isInFlight)) {
                node.pass(GuardModel.SETTLE);
            }
        }
    }

    /** Checks the register against the bank's statement, and returns its rows that have no known outcome. */
    private List<String> requireRegister() {
        Map<String, List<String>> rows = new HashMap<>();
        for (DocumentBuilder row : node.list("runs.register", "{}", "rows")) {
            rows.computeIfAbsent(row.text("outcome").replace("running", "unknown"), outcome -> new ArrayList<>())
                    .add(row.text("key") + " " + row.text("user") + " " + row.text("amount"));
        }
        List<String> succeeded = rows.getOrDefault("succeeded", List.of());
        List<String> unknown = rows.getOrDefault("unknown", List.of());
        List<String> paid = model.payments()
                .map(claim -> "pay/" + claim.call.key() + " " + claim.call.user() + " " + claim.call.amount())
                .toList();
        assertThat(succeeded)
                .as("the register's payments")
                .doesNotHaveDuplicates()
                .isSubsetOf(paid);
        assertThat(paid)
                .as("the bank's payments")
                .isSubsetOf(Stream.concat(succeeded.stream(), unknown.stream()).toList());
        return unknown;
    }

    private void requireExactSums() {
        Limit limit = model.limit;
        if (limit == null) {
            return;
        }
        long today = Duration.ofMillis(node.clock.millis()).toDays();
        Map<String, Integer> paid = new HashMap<>();
        for (Claim claim : model.payments().filter(one -> one.day() == today).toList()) {
            paid.merge(limit.groupOf(claim.call), claim.call.amount(), Integer::sum);
        }
        List<Integer> used = node.list("limits.usage", "{'name':'daily'}", "sums").stream()
                .map(sum -> Integer.parseInt(sum.text("used")))
                .filter(sum -> sum != 0)
                .toList();
        assertThat(used).as("the limit's sums").containsExactlyInAnyOrderElementsOf(paid.values());
    }

    /** Sends a request, whose commit may be delayed or lost. */
    DocumentBuilder send(SimulatedNode.Request request) {
        return request.send(fault(30), commit -> {
            if (chance(90)) {
                inFlight.add(commit);
            }
        });
    }

    void later(Runnable action) {
        inFlight.add(action);
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    boolean fault(int percent) {
        return hasFaults && chance(percent);
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
