package io.statehouse.node.agent.runs;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.runs.RecordingWorker.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A random tree of subagents that make equal and parallel payments without keys, under random faults.
 *
 * <p>The faults are crashes, overtaken workers, failed and retried subagents, and messages that are sent again as new runs. They
 * meet missing and lagging checkpoints, missing recordings, reused call ids, reworded arguments and summaries.
 */
final class AgentTree {
    final List<String> wanted = new ArrayList<>();
    final List<String> paid = new ArrayList<>();
    final List<String> trace = new ArrayList<>();
    int questions;

    private final RunFixture node;
    private final Random random;
    private final boolean varies;
    private final boolean summarizes;
    private final boolean reusesIds;
    private final int savedDepth;
    private final double replays;
    private final Map<String, List<State>> checkpoints = new HashMap<>();
    private final Map<List<Object>, List<Call>> recorded = new HashMap<>();
    private final Set<String> finished = new HashSet<>();

    /** The truth, which only the person sees: the intent that each ledger key has served. */
    private final Map<String, Integer> intents = new HashMap<>();

    private final Map<String, String> payees = new HashMap<>();
    private RecordingWorker worker;
    private Runnable overtaken = () -> {};
    private int faults;
    private int serial;

    /** A payment, or a subagent's task: a list of responses, each a list of parallel intents. */
    private record Intent(int id, String text, List<List<Intent>> task) {}

    private record State(
            int done, List<String> messages, @Nullable List<Call> plan) {}

    private enum Fault {
        CRASH,
        RESEND,
        FAILURE
    }

    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1;
        final Fault fault;

        Stop(Fault fault) {
            this.fault = fault;
        }
    }

    /** @param varies whether a model that is asked again may reword its calls, and whether histories are summarized */
    AgentTree(RunFixture node, long seed, boolean hasFaults, boolean varies) {
        this.node = node;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.varies = varies;
        this.faults = hasFaults ? random.nextInt(1, 5) : 0;
        this.summarizes = varies && random.nextBoolean();
        this.reusesIds = random.nextInt(4) == 0;
        this.savedDepth = List.of(0, 1, 9).get(random.nextInt(3));
        this.replays = random.nextInt(3) / 2.0;
        this.worker = RecordingWorker.start(node, UUID.randomUUID().toString());
    }

    /** Runs one turn, and sometimes a second with the same message, which must pay again. */
    void run() {
        turn();
        if (random.nextInt(4) == 0) {
            startRun();
            turn();
        }
    }

    private void startRun() {
        worker = RecordingWorker.start(node, worker.attempt.session);
        checkpoints.clear();
        recorded.clear();
    }

    private void turn() {
        List<List<Intent>> task = task(0);
        while (true) {
            try {
                agent(task, "", "main", 0, "input");
                worker.attempt.release("completed");
                return;
            } catch (Stop stop) {
                if (stop.fault == Fault.RESEND) {
                    worker.attempt.release("failed");
                    startRun();
                } else {
                    worker = worker.resumeAfter("failed");
                }
            }
        }
    }

    private List<List<Intent>> task(int depth) {
        return Stream.generate(() -> Stream.generate(() -> intent(depth))
                        .limit(random.nextInt(3) / 2 + 1)
                        .toList())
                .limit(random.nextInt(1, 4))
                .toList();
    }

    private Intent intent(int depth) {
        if (depth < 2 && random.nextInt(4) == 0) {
            return new Intent(++serial, "task" + serial, task(depth + 1));
        }
        wanted.add(random.nextInt(3) == 0 ? "y" : "x");
        return new Intent(++serial, wanted.getLast(), List.of());
    }

    private void maybe(Fault fault, Runnable before) {
        if (faults > 0 && random.nextDouble() < (fault == Fault.RESEND ? 0.03 : 0.08)) {
            faults--;
            Runnable late = overtaken;
            overtaken = () -> {};
            late.run();
            before.run();
            trace.add(fault.name());
            throw new Stop(fault);
        }
    }

    private void agent(List<List<Intent>> task, String parent, String path, int depth, String input) {
        List<State> saved = checkpoints.computeIfAbsent(path, same -> new ArrayList<>());
        State state = saved.isEmpty() || depth >= savedDepth
                ? new State(0, List.of(RecordingWorker.user(input)), null)
                : saved.get(Math.max(0, saved.size() - 1 - random.nextInt(2)));
        while (state.done < task.size()) {
            List<Intent> parallel = task.get(state.done);
            state = state.plan == null ? plan(state, parallel, parent, saved) : state;
            saved.add(state);
            List<Call> calls = Objects.requireNonNull(state.plan);
            for (int done = 0, first = random.nextInt(2); done < calls.size(); done++) {
                maybe(Fault.CRASH, () -> {});
                int at = (first + done) % calls.size();
                carryOut(calls.get(at), parallel.get(at), parallel, depth);
            }
            maybe(Fault.CRASH, () -> {});
            maybe(Fault.RESEND, () -> {});
            List<String> messages = new ArrayList<>(state.messages);
            messages.add(RecordingWorker.assistant(calls));
            calls.forEach(call -> messages.add(call.result("paid")));
            state = new State(state.done + 1, messages, null);
            saved.add(state);
        }
        worker.respond(ask(parent, state.messages), parent, List.of());
    }

    private String ask(String parent, List<String> messages) {
        String request = worker.ask(parent, messages);
        // Not every failure of a subagent is one of its model.
        maybe(
                parent.isEmpty() ? Fault.CRASH : Fault.FAILURE,
                random.nextBoolean() ? () -> {} : () -> worker.fail(request, parent));
        return request;
    }

    private State plan(State state, List<Intent> parallel, String parent, List<State> saved) {
        boolean isSummary = state.done > 0 && summarizes && random.nextBoolean();
        List<String> messages = isSummary
                ? List.of(state.messages.getFirst(), RecordingWorker.user("summary " + ++serial))
                : state.messages;
        List<Call> earlier = recorded.get(List.of(parent, messages));
        if (earlier != null && random.nextDouble() < replays) {
            return new State(state.done, messages, earlier);
        }
        String request = ask(parent, messages);
        List<Call> calls = IntStream.range(0, parallel.size())
                .mapToObj(at -> new Call(
                        "t" + ++serial,
                        "call_" + (reusesIds ? at : serial),
                        parallel.get(at).task.isEmpty() ? "pay" : "delegate",
                        parallel.get(at).text + (varies && random.nextInt(4) == 0 ? " reworded" : ""),
                        request + "/response",
                        parent))
                .toList();
        trace.add("plan " + state.done + (isSummary ? " summarized" : "") + " in " + parent + ": "
                + calls.stream()
                        .map(call -> call.step() + "=" + call.id() + " " + call.text())
                        .toList());
        var planned = new State(state.done, messages, calls);
        RecordingWorker asker = worker;
        // The worker freezes, and later records and checkpoints its plan.
        maybe(
                Fault.CRASH,
                () -> overtaken = () -> {
                    asker.respond(request, parent, calls);
                    saved.add(planned);
                });
        worker.respond(request, parent, calls);
        recorded.put(List.of(parent, messages), calls);
        return planned;
    }

    private void carryOut(Call call, Intent intent, List<Intent> parallel, int depth) {
        if (intent.task.isEmpty()) {
            pay(call, intent, parallel);
            return;
        }
        worker.enter(call);
        for (String path = call.step(); !finished.contains(call.step()); path += "/retry" + ++serial) {
            try {
                agent(intent.task, call.step(), path, depth + 1, call.text());
                worker.leave(call, "paid");
                finished.add(call.step());
            } catch (Stop stop) {
                if (stop.fault != Fault.FAILURE) {
                    throw stop;
                }
                worker.fail(call.step(), call.parent());
            }
        }
    }

    private void pay(Call call, Intent intent, List<Intent> parallel) {
        DocumentBuilder verdict = worker.begin(call);
        if (RunFixture.verdict(verdict).equals("pause")) {
            answer(verdict.text("id"), intent, parallel);
            verdict = worker.begin(call);
        }
        String key = verdict.text("key");
        trace.add(call.step() + " " + RunFixture.verdict(verdict) + " " + key.substring(key.lastIndexOf('-') + 1));
        if (RunFixture.verdict(verdict).equals("execute")) {
            paid.add(intent.text);
        }
        // Equal payments are interchangeable, so the person's books follow the server's choice.
        int former = intents.getOrDefault(key, 0);
        intents.replaceAll((other, id) -> id == intent.id ? former : id);
        intents.put(key, intent.id);
        payees.putIfAbsent(key, intent.text);
        worker.finish(call, verdict);
    }

    /** The person knows the truth, but can only choose among the calls that the question lists. */
    private void answer(String approval, Intent intent, List<Intent> parallel) {
        questions++;
        List<String> listed = RunFixture.texts(RunFixture.items(node.approval(approval), "earlier"), "key");
        trace.add("asked "
                + listed.stream()
                        .map(key -> key.substring(key.lastIndexOf('-') + 1))
                        .toList());
        // The server may keep this intent's payment for an equal call that has yet to start, and list that call's
        // instead.
        Stream<Integer> swapped =
                intents.containsValue(intent.id) ? parallel.stream().map(Intent::id) : Stream.empty();
        Stream.concat(Stream.of(intent.id, 0), swapped)
                .flatMap(id -> listed.stream()
                        .filter(key -> id.equals(intents.get(key)) && intent.text.equals(payees.get(key))))
                .findFirst()
                .ifPresentOrElse(
                        key -> node.decide(approval, "refused", "'same_as':'" + key + "'"),
                        () -> node.decide(approval, "approved"));
    }
}
