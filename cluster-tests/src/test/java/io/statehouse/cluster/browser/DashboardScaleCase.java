package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.node.HandClock;
import io.statehouse.node.TestNode;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.storage.RocksStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The dashboard's requests do not grow with the length of the history.
 *
 * <p>{@code -Dstatehouse.commits=1000000} makes it as long as that, and prints the times of the first view and of a drag.
 */
@Tag("cluster")
class DashboardScaleCase {
    private static final int COMMITS = Integer.getInteger("statehouse.commits", 30_000);
    private static final int KEYS = 2_000;
    private static final int IN_FLIGHT = 4_096;
    private static final int RELOADS = 3;
    private static final Duration WEEK = Duration.ofDays(7);
    private static final String AGENT = "crawler";

    /** Records when the whole page was first shown. */
    private static final String STOPWATCH = """
        (() => {
          const shown = () => document.querySelector(".rail .bar") && document.querySelector(".value .line") && document.querySelector(".graph")
            && !document.querySelector(".loading, .old, [aria-busy=true]");
          const poll = () => { if (shown()) window.shownMs = performance.now(); else requestAnimationFrame(poll); };
          poll();
        })()
        """;

    /** Records the duration of every frame from now on. */
    private static final String FRAMES = """
        (() => {
          window.frames_ = [];
          let last = performance.now();
          const next = now => { frames_.push(now - last); last = now; requestAnimationFrame(next); };
          requestAnimationFrame(next);
        })()
        """;

    /** Bytes that the browser has received, with headers. */
    private static final String WIRE = """
        (() => {
          const all = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")];
          const sum = part => all.filter(one => one.name.includes(part)).reduce((bytes, one) => bytes + one.transferSize, 0);
          return `${sum("/ui/")} bytes of files, ${sum("/statehouse.v1.")} of answers`;
        })()
        """;

    private static final String SPREAD = """
        (millis => {
          const at = part => Math.round(millis.toSorted((one, other) => one - other)[Math.floor((millis.length - 1) * part)]);
          return `${millis.length}, median ${at(0.5)} ms, 95% below ${at(0.95)} ms, longest ${at(1)} ms`;
        })""";

    private static final String CALLS =
            "performance.getEntriesByType('resource').filter(one => one.name.includes('/statehouse.v1.'))";

    @TempDir
    private Path directory;

    @Test
    void aLongPastIsShownLikeAShortOne() throws Exception {
        assumeTrue(Browser.obstacle().isEmpty(), Browser.obstacle());
        var time = new HandClock();
        var log = SoloLog.open(
                new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
                StateMachine.open(RocksStore.open(directory.resolve("store")), Limits.DEFAULT),
                time,
                new SplittableRandom(811));
        try (var node = TestNode.start(Map.of(), log);
                var browser = new Browser(directory)) {
            fill(log, time);
            browser.show(1280, 800, "light");
            browser.runBefore(STOPWATCH);
            String cold = firstView(browser, node);
            String wire = browser.eval(WIRE);

            assertThat(Integer.parseInt(browser.eval(CALLS + ".length")))
                    .as("calls of the first view")
                    .isLessThan(30);
            assertThat(Integer.parseInt(browser.eval(CALLS + ".reduce((sum, one) => sum + one.decodedBodySize, 0)")))
                    .as("bytes of the first view")
                    .isLessThan(100_000);

            List<String> warm = Stream.generate(() -> firstView(browser, node))
                    .limit(RELOADS)
                    .toList();

            dragBack(browser);
            int at = Integer.parseInt(browser.eval("new URLSearchParams(location.search).get('at')"));
            assertThat(at).as("the moment that was dragged to").isBetween(COMMITS / 20, COMMITS / 2);
            System.out.printf(
                    Locale.ROOT,
                    "%,d commits: first view %s ms (%s), again %s ms%nwhile dragging: frames %s; calls %s%n",
                    COMMITS,
                    cold,
                    wire,
                    warm,
                    spread(browser, "frames_"),
                    spread(browser, CALLS + ".map(one => one.duration)"));
            awaitSeenWithinItsHour(browser);
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    /** Returns the milliseconds from the navigation until the rail, the value and its sources are shown. */
    private static String firstView(Browser browser, TestNode node) {
        browser.open("http://127.0.0.1:" + node.httpPort() + "/ui/agent?agent=" + AGENT);
        browser.awaitTrue("window.shownMs > 0");
        return browser.eval("Math.round(shownMs)");
    }

    /** Drags along the time bar; the frames and requests recorded afterwards are those of the drag. */
    private static void dragBack(Browser browser) {
        browser.eval("performance.clearResourceTimings()");
        browser.eval(FRAMES);
        int middle = Integer.parseInt(
                browser.eval("Math.round(document.querySelector('.rail').getBoundingClientRect().top + 40)"));
        browser.drag(1200, 300, middle, 150);
        browser.awaitTrue("new URLSearchParams(location.search).has('at')");
        browser.awaitSettled();
    }

    /** A zoomed range surrounds the selected commit, however old it is. */
    private static void awaitSeenWithinItsHour(Browser browser) {
        browser.eval("[...document.querySelectorAll('.time .segments button')]"
                + ".find(one => one.textContent === 'Hour').click()");
        browser.awaitTrue("location.search.includes('span=hour')");
        browser.awaitSettled();
        // The bars around it load once its time is known.
        browser.awaitTrue("[...document.querySelectorAll('.handle.at path')].map(one => one.getBoundingClientRect())"
                + ".some(({ x }) => x > 0 && x < innerWidth)");
    }

    private static String spread(Browser browser, String millis) {
        return browser.eval(SPREAD + "(" + millis + ")");
    }

    /** Commits of one put each, over a week. */
    private static void fill(ReplicatedLog log, HandClock time) throws InterruptedException {
        var room = new Semaphore(IN_FLIGHT);
        var failed = new AtomicInteger();
        for (int i = 0; i < COMMITS; i++) {
            room.acquire();
            time.pass(WEEK.dividedBy(COMMITS));
            var _ = log.propose(put(i)).whenComplete((done, problem) -> {
                failed.addAndGet(problem == null ? 0 : 1);
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        assertThat(failed).hasValue(0);
    }

    private static Command put(int number) {
        String value = "{\"n\": " + number + ", \"price\": " + number % 997 + ".50}";
        var key = new Agent(Agent.DEFAULT_NAMESPACE, AGENT).key("item/" + number % KEYS);
        return new CommitTransaction(
                new TxnId("t" + number),
                List.of(new KeyOperation.Put(key, JsonBytes.ofTrusted(value.getBytes(StandardCharsets.UTF_8)))),
                List.of(),
                List.of(),
                CommitOrigin.NONE);
    }
}
