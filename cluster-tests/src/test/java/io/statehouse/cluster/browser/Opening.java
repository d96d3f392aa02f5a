package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The cost of opening a conversation, from the start of the navigation until its transcript is painted.
 *
 * @param calls the number of API requests
 * @param bytes the uncompressed size of their responses
 * @param lateFiles the number of modules that were not preloaded, so that loading them delayed the page
 * @param elements the number of DOM elements
 */
record Opening(int millis, int calls, int bytes, int lateFiles, int elements) {
    private static final int REPETITIONS = 5;

    private static final String OBSERVER = """
        (() => {
          const measure = () => {
            const requests = performance.getEntriesByType("resource");
            const calls = requests.filter(one => one.name.includes("/statehouse.v1."));
            const named = [...document.querySelectorAll("link, script")].map(one => one.href ?? one.src);
            window.opening = JSON.stringify({
              millis: Math.round(performance.now()),
              calls: calls.length,
              bytes: calls.reduce((sum, one) => sum + one.decodedBodySize, 0),
              lateFiles: requests.filter(one => one.name.endsWith(".js") && !named.includes(one.name)).length,
              elements: document.querySelectorAll("*").length,
            });
          };
          const check = () => document.querySelector(".turn") ? setTimeout(measure) : requestAnimationFrame(check);
          check();
        })()
        """;

    /**
     * Opens a conversation five times, prints the first time and the median, and leaves the page open.
     *
     * @return the first opening, which is cold if the browser has shown no page before
     */
    static Opening measure(BrowserCase test, String name, String path) {
        List<Opening> all = new ArrayList<>();
        test.browser.runBefore(OBSERVER);
        try {
            while (all.size() < REPETITIONS) {
                test.open(path);
                test.browser.awaitTrue("window.opening !== undefined");
                all.add(parse(test.browser.eval("opening")));
            }
        } finally {
            test.browser.runBefore("");
        }
        Opening first = all.getFirst();
        int median = all.stream().map(Opening::millis).sorted().toList().get(REPETITIONS / 2);
        System.out.printf(
                "%s: first open %d ms, median of %d opens %d ms; %d calls, %d bytes, %d elements%n",
                name, first.millis, REPETITIONS, median, first.calls, first.bytes, first.elements);
        return first;
    }

    /** Asserts limits that do not depend on the conversation's length. A slow machine adds a few polling calls. */
    void assertBounded(String name, int bytesMax) {
        assertThat(calls).as("%s: calls", name).isLessThan(20);
        assertThat(bytes).as("%s: bytes", name).isLessThan(bytesMax);
        assertThat(lateFiles).as("%s: late files", name).isZero();
        assertThat(elements).as("%s: elements", name).isLessThan(1_200);
    }

    private static Opening parse(String json) {
        Map<String, ?> fields = Json.parse(json).toMap();
        return new Opening(
                number(fields, "millis"),
                number(fields, "calls"),
                number(fields, "bytes"),
                number(fields, "lateFiles"),
                number(fields, "elements"));
    }

    private static int number(Map<String, ?> fields, String name) {
        return ((Number) Objects.requireNonNull(fields.get(name))).intValue();
    }
}
