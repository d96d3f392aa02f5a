package io.statehouse.cluster.bench.time;

import io.statehouse.client.Json;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.bench.core.LoggedPuts;
import io.statehouse.cluster.bench.load.Callers;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Compares the cost of the same requests on a small and a large store, then measures a full replay and a restart of
 * each.
 *
 * <p>Each store has its own node, which is idle while the other is measured. Their order alternates between rounds.
 */
public final class GrowthRun {
    private static final int LAST_EVENTS = 10;
    private static final Duration WARM_UP = Duration.ofMillis(500);

    /**
     * The nodes and the client have just started, and on a loaded machine their first responses can outlast a
     * measurement.
     */
    private static final Duration FIRST_WARM_UP = Duration.ofSeconds(15);

    /** Lets a store finish its background work after commits, so that it barely affects the other's measurement. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private static final Json VALUE = Json.parse("{\"d\":\"" + "v".repeat(LoggedPuts.VALUE_BYTES - 8) + "\"}");

    private final Plan plan;
    private final Map<Question, List<Sample>> ofSmall = new LinkedHashMap<>();
    private final Map<Question, List<Sample>> ofLarge = new LinkedHashMap<>();

    /**
     * The parameters of a run.
     *
     * @param smallEvents events in the small store
     * @param largeEvents events in the large store
     * @param writers concurrent commits
     * @param roundsBefore warm-up rounds
     * @param rounds measured rounds
     * @param seconds the length of each measurement
     * @param nodeFlags JVM flags for each node
     */
    public record Plan(
            long smallEvents,
            long largeEvents,
            int writers,
            int roundsBefore,
            int rounds,
            int seconds,
            String nodeFlags) {
        /** Rejects a store that is too small for the measurements. */
        public Plan {
            var unusedSmall = new StoreContents(smallEvents);
            var unusedLarge = new StoreContents(largeEvents);
        }
    }

    /**
     * The directories of a run.
     *
     * @param stores holds one store per size, which is created once and restored by every run
     * @param nodes an empty directory for the nodes
     */
    public record Places(Path stores, Path nodes) {}

    /** The results: request latencies in pairs, and the other figures by store. */
    public record Findings(PairTable answers, List<TimeFigures> stores) {}

    private enum Question {
        COMMIT("commits"),
        GET("gets"),
        GET_AT("gets as of any commit"),
        TAIL("last 10 events of an agent"),
        SMALL("replay of an agent with 10 events");

        private final String words;

        Question(String words) {
            this.words = words;
        }
    }

    private GrowthRun(Plan plan) {
        this.plan = plan;
    }

    /** Starts a node on each store, and measures. */
    public static Findings measure(Plan plan, Places places, Consumer<String> progress) {
        var run = new GrowthRun(plan);
        try (var small = RestoredNode.start(new StoreContents(plan.smallEvents()), places, plan.nodeFlags(), progress);
                var large =
                        RestoredNode.start(new StoreContents(plan.largeEvents()), places, plan.nodeFlags(), progress)) {
            for (int round = 1 - plan.roundsBefore(); round <= plan.rounds(); round++) {
                run.round(round, small, large);
                progress.accept("round " + round + " of " + plan.rounds() + ": " + small.commits() + " and "
                        + large.commits() + " commits in the end");
            }
            PairTable answers = run.table();
            // Print these now, because replaying a large store takes many minutes.
            answers.lines().forEach(progress);
            return new Findings(
                    answers,
                    List.of(ReplayAndRestart.measure(small, progress), ReplayAndRestart.measure(large, progress)));
        }
    }

    /** Runs one round. Rounds below 1 are warm-up. */
    private void round(int round, RestoredNode small, RestoredNode large) {
        for (Question question : Question.values()) {
            boolean isSmallFirst = round % 2 == 0;
            Sample first = ask(question, isSmallFirst ? small : large, round);
            Sample second = ask(question, isSmallFirst ? large : small, round);
            if (round > 0) {
                samples(ofSmall, question).add(isSmallFirst ? first : second);
                samples(ofLarge, question).add(isSmallFirst ? second : first);
            }
        }
    }

    private static List<Sample> samples(Map<Question, List<Sample>> all, Question question) {
        return all.computeIfAbsent(question, unused -> new ArrayList<>());
    }

    private Sample ask(Question question, RestoredNode node, int round) {
        Duration measured = Duration.ofSeconds(plan.seconds());
        boolean isFirst = round == 1 - plan.roundsBefore() && question == Question.COMMIT;
        Sample sample = ClosedLoop.run(
                new Schedule(
                        question == Question.COMMIT ? plan.writers() : 1, isFirst ? FIRST_WARM_UP : WARM_UP, measured),
                callers(question, node, round));
        if (sample.failures() > 0) {
            throw new IllegalStateException(sample.failures() + " " + question.words + " failed");
        }
        if (question == Question.COMMIT) {
            Await.pause(SETTLING);
        }
        return sample;
    }

    private static Callers callers(Question question, RestoredNode node, int round) {
        return number -> {
            var random = new SplittableRandom(round * 10_000L + number);
            return () -> {
                ask(question, node, random);
                return 1;
            };
        };
    }

    private static void ask(Question question, RestoredNode node, SplittableRandom random) {
        StatehouseClient client = node.client();
        switch (question) {
            case COMMIT ->
                node.committed(client.put(agent(random), key(random), VALUE).commitTs());
            case GET -> {
                var unused = client.get(agent(random), key(random));
            }
            case GET_AT -> {
                StoreContents.Held held = node.contents().held(random);
                var unused = client.getAt(held.key().agent().id(), held.key().name(), held.commitTs())
                        .require();
            }
            case TAIL -> node.replay(ReplayQuery.of(agent(random)).newest(LAST_EVENTS), LAST_EVENTS, unused -> {});
            case SMALL -> {
                String small = StoreContents.smallAgent(random.nextInt(StoreContents.SMALL_AGENTS));
                node.replay(ReplayQuery.of(small), StoreContents.EVENTS_OF_SMALL_AGENT, unused -> {});
            }
        }
    }

    private static String agent(SplittableRandom random) {
        return StoreContents.largeAgent(random.nextInt(StoreContents.LARGE_AGENTS));
    }

    private static String key(SplittableRandom random) {
        return StoreContents.keyName(random.nextInt(StoreContents.KEYS_PER_AGENT));
    }

    private PairTable table() {
        var table = new PairTable("events in the store", number(plan.smallEvents()), number(plan.largeEvents()));
        for (Question question : Question.values()) {
            List<Sample> small = samples(ofSmall, question);
            List<Sample> large = samples(ofLarge, question);
            table.row(question.words + "/s", small, large, Sample::perSecond);
            table.row(question.words + ", p50 ms", small, large, Sample::p50Millis);
            table.row(question.words + ", p99 ms", small, large, Sample::p99Millis);
        }
        return table;
    }

    private static String number(long events) {
        return String.format(Locale.ROOT, "%,d", events);
    }
}
