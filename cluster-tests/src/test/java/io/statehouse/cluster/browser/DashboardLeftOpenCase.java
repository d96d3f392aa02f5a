package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A page that is left open for days keeps updating, and never presents stale data as current. */
class DashboardLeftOpenCase extends BrowserCase {
    /** Makes the page's timers ten times faster, except the 15 s request timeout. */
    private static final String HURRY = """
        (() => {
          const real = window.setTimeout;
          window.setTimeout = (run, ms) => real(run, ms === 15_000 ? ms : ms / 10);
        })()
        """;

    /** Fails the next ListMembers request as a proxy does while its node restarts, and counts the requests. */
    private static final String FAIL_ONCE = """
        (() => {
          const real = window.fetch;
          window.asked = 0;
          window.fetch = (address, how) =>
            address.endsWith("/ListMembers") && ++asked === 1 ? Promise.resolve(new Response("", { status: 502 })) : real(address, how);
        })()
        """;

    /** Never responds, like a machine that has lost power. */
    private static final String VANISH = """
        (() => {
          window.fetch = (address, how) => new Promise((_, fail) => how.signal.addEventListener("abort", () => fail(how.signal.reason)));
        })()
        """;

    /** Opens watches that never deliver anything, and counts them. */
    private static final String FREEZE = """
        (() => {
          const real = window.fetch;
          window.watches = 0;
          window.fetch = (address, how) =>
            address.endsWith("/Watch") ? (watches++, Promise.resolve(new Response(new ReadableStream({})))) : real(address, how);
        })()
        """;

    /** Lets {@code cut()} break the open watch. */
    private static final String CUTTABLE = """
        (() => {
          const real = window.fetch;
          window.fetch = async (address, how) => {
            const answer = await real(address, how);
            if (!address.endsWith("/Watch")) return answer;
            const reader = answer.body.getReader();
            return new Response(new ReadableStream({
              start: stream => { window.cut = () => stream.error(new TypeError("cut")); },
              pull: async stream => { const { done, value } = await reader.read(); done ? stream.close() : stream.enqueue(value); },
            }));
          };
        })()
        """;

    @BeforeAll
    void hurry() {
        browser.runBefore(HURRY);
    }

    @Test
    void whatFailedOnceIsAskedAgain() {
        open("agents");
        browser.await("1 of 1 node");

        browser.eval(FAIL_ONCE);

        browser.awaitTrue("asked > 1");
        browser.await("1 of 1 node");
    }

    @Test
    void aNodeThatIsGoneWithoutAWordIsMissed() {
        open("agents");
        browser.await("1 of 1 node");

        browser.eval(VANISH);

        browser.await("This node has not responded since");
        browser.await("cluster unknown");
    }

    @Test
    void aWatchThatSaysNothingIsOpenedAnew() {
        browser.runBefore(HURRY + ";" + FREEZE);
        try {
            open("live");
            browser.awaitTrue("window.watches > 1");
        } finally {
            browser.runBefore(HURRY);
        }
    }

    @Test
    void aBrokenWatchGoesOnWithoutAGapOrARepetition() {
        browser.runBefore(HURRY + ";" + CUTTABLE);
        try (var connection = connect()) {
            var client = connection.inNamespace("feed");
            client.put("ada", "step-1", Json.of(1));
            open("live?ns=feed");
            browser.await("step-1");
            browser.awaitTrue("Boolean(window.cut)");
            client.put("ada", "step-2", Json.of(2));
            browser.await("step-2");

            browser.eval("cut()");
            client.put("ada", "step-3", Json.of(3));
            client.put("ada", "step-4", Json.of(4));
            browser.await("step-4");
        } finally {
            browser.runBefore(HURRY);
        }
        assertThat(browser.eval("document.querySelector('.events').innerText.match(/step-./g).join()"))
                .isEqualTo("step-1,step-2,step-3,step-4");
    }

    /** This happens after an upgrade, which changes the asset URLs. */
    @Test
    void aPartThatCannotBeLoadedSaysSoAndLeadsOn() {
        open("agents");
        browser.await("1 of 1 node");

        browser.connect(false);
        try {
            browser.eval("[...document.querySelectorAll('nav a')].find(link => link.textContent === 'Leases').click()");
            browser.await("This page could not be loaded");
        } finally {
            browser.connect(true);
        }

        browser.eval("document.querySelector('.trouble button').click()");
        browser.awaitTrue("document.querySelector('h1')?.textContent === 'Leases'");
    }

    @Test
    void agentsAreCountedAgainAndNewOnesAreListed() {
        String list = "document.querySelector('.list')?.innerText";
        try (var client = connect()) {
            var team = client.inNamespace("team");
            team.put("ada", "plan", Json.of(1));
            open("agents?ns=team");
            browser.awaitTrue(list + ".includes('1 commit')");

            team.put("ada", "plan", Json.of(2));
            team.put("bob", "plan", Json.of(3));

            browser.awaitTrue(list + ".includes('2 commits')");
            browser.awaitTrue(list + ".includes('bob')");
        }
    }
}
