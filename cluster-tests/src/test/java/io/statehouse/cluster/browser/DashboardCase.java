package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TokenGrant;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The dashboard explains an agent's decisions, and treats everything that agents write as text. */
class DashboardCase extends BrowserCase {
    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final String AGENT = "purchase-agent";

    /** The total size of the API responses to the page. */
    private static final String ANSWERED_BYTES = """
        performance.getEntriesByType("resource").filter(one => one.name.includes("/statehouse.v1."))
          .reduce((sum, one) => sum + one.decodedBodySize, 0)
        """;

    /** Holds back the page's requests until {@code answer()}. */
    private static final String HOLD_BACK = """
        (() => {
          const real = window.fetch;
          const held = new Promise(done => { window.answer = done; });
          window.fetch = (...call) => held.then(() => real(...call));
        })()
        """;

    @BeforeAll
    void decide() throws Exception {
        run("../examples/run", AGENT);
    }

    private static StatehouseClient connect(TestNode to, Access access) {
        return StatehouseClient.connect(
                ClientOptions.of(to.address()).access(access).callTimeout(Browser.TIMEOUT));
    }

    private String run(String program, String... arguments) throws IOException, InterruptedException {
        var builder = Distribution.assemble().command(program, arguments).redirectErrorStream(true);
        builder.environment().put("STATEHOUSE_ADDRESS", node.address());
        builder.environment().put("EXAMPLES_PAUSE_MS", "20");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void whatAnAgentKnewIsFoundOutByKeyboardAlone() throws Exception {
        open("agents");
        browser.await(AGENT);
        browser.press("/");
        browser.type("purch");
        browser.await("search all conversations");
        // The agent's conversation is suggested before the agent.
        String chosen = "document.querySelector('#found [aria-selected=true]').innerText";
        browser.awaitTrue(chosen + ".includes('conversation in default')");
        browser.press("ArrowDown");
        browser.awaitTrue(chosen + ".startsWith('" + AGENT + "') && " + chosen + ".endsWith('agent')");
        browser.press("Enter");
        browser.await("What this commit read");

        browser.awaitSettled();

        // Its last commits are plans; the decision comes before them.
        for (int i = 0; i < 10 && !browser.text().contains("4500.00"); i++) {
            String before = browser.eval("location.search");
            browser.press("ArrowLeft");
            browser.awaitTrue("location.search !== '" + before + "'");
            browser.awaitSettled();
        }

        browser.await("One of its sources changed");
        assertThat(browser.text())
                .contains("acme/S-40", "order-desk order/1007", "\"supplier\": \"northwind\" \"acme\"");
        String command = command();
        assertThat(command)
                .isEqualTo("statehousectl diff purchase-agent decision --from-version 1 --to-version 2"
                        + " --namespace default --timeline main --address " + node.address());
        assertThat(runInShell(command)).contains("\"path\":\"/supplier\",\"value\":\"acme\"", "/ask_again");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void readersAreToldApartAndNoneIsLeftOutSilently() {
        try (var client = connect()) {
            var price = new StateKey("readers", "feed", "price");
            client.commit(Commit.builder().put(price, Json.of(1)).build());
            for (int i = 1; i <= 4; i++) {
                var order = new StateKey("readers", "desk", "order");
                client.commit(
                        Commit.builder().read(price, 1).put(order, Json.of(i)).build());
            }
        }
        open("agent?ns=readers&agent=feed");
        browser.await("desk order");
        assertThat(browser.text())
                .contains("first 3 readers")
                .containsPattern("desk order\\s+v2\\s+.+ later, read price");

        browser.eval("document.querySelector('.why header a:not([href*=influence])').click()");
        browser.awaitTrue("document.querySelectorAll('a.node').length === 4");
        assertThat(browser.text()).doesNotContain("more than");
    }

    /** The shell's environment may name another cluster or namespace. */
    @Test
    void aCommandThatWritesNamesWhereItDoes() {
        open("budgets");
        browser.await("budget set namespace --per month --money 500 --namespace default --timeline main --address "
                + node.address());
    }

    @Test
    void enterFindsWhatWasTypedLastHoweverLateItIsListed() {
        try (var client = connect()) {
            var desks = client.inNamespace("desks");
            desks.put("desk-1", "k", Json.of(1));
            desks.put("desk-2", "k", Json.of(2));
        }
        open("agents?ns=desks");
        browser.await("desk-2");
        browser.press("/");
        browser.type("desk-");
        browser.await("search all conversations");

        browser.eval(HOLD_BACK);
        browser.type("2");
        browser.press("Enter");
        browser.eval("answer()");

        browser.awaitTrue("location.search.includes('agent=')");
        assertThat(browser.eval("location.search")).contains("agent=desk-2");

        // A late response must not navigate after the user has left the search box.
        browser.awaitSettled();
        browser.eval(HOLD_BACK);
        browser.press("/");
        browser.type("desk-1");
        browser.press("Enter");
        browser.eval("(document.activeElement.blur(), answer())");
        browser.awaitTrue("document.getElementById('found') !== null");
        browser.awaitDrawn();
        assertThat(browser.eval("location.search")).contains("agent=desk-2");
    }

    @Test
    void filtersAreKeptWhenOneGoesBackAndForward() {
        try (var client = connect()) {
            var team = client.inNamespace("team");
            team.put("ada", "plan", Json.of(1));
            team.put("ada", "mood", Json.of(2));
            team.put("bob", "plan", Json.of(3));
        }
        String list = "document.querySelector('.list')?.innerText";
        String filter = "document.querySelector('.filter')?.value";
        open("agents?ns=team");
        browser.awaitTrue(list + ".includes('bob')");
        browser.press("f");
        browser.type("ad");
        browser.awaitTrue(list + ".includes('bob') === false");
        browser.eval("document.querySelector('a.row-agent').click()");

        browser.awaitTrue(list + ".includes('mood')");
        browser.awaitSettled();
        browser.press("f");
        browser.type("pl");
        browser.awaitTrue(list + ".includes('mood') === false");

        browser.eval("history.back()");
        browser.awaitTrue(filter + " === 'ad'");
        browser.eval("history.forward()");
        browser.awaitTrue(filter + " === 'pl'");
    }

    @Test
    void whatAgentsWriteIsTextAndNothingElse() {
        try (var client = connect()) {
            client.put(HOSTILE, HOSTILE, Json.of(List.of(HOSTILE, "javascript:alert(1)", "\u202eabc")));
            client.put(HOSTILE, "__proto__", Json.parse("{\"__proto__\":{\"a\":1},\"big\":9007199254740993}"));
            client.put("large", "text", Json.of("<b>" + "x".repeat(900_000)));
        }
        open("agents");
        // A long name is split into two elements, which innerText separates.
        browser.awaitTrue(
                "document.body?.textContent.includes(" + Json.of(HOSTILE).text() + ")");
        browser.eval("[...document.querySelectorAll('a')].find(link => link.textContent.startsWith('<img')).click()");
        browser.await("9007199254740993");
        browser.eval("[...document.querySelectorAll('.key')].find(link => link.textContent.includes('<img')).click()");
        browser.await("\\u202eabc");

        assertThat(browser.eval("document.images.length")).isEqualTo("0");
        assertThat(browser.eval("document.title")).doesNotStartWith("hit");

        open("agent?agent=large&view=value");
        browser.await("All 878.9 KiB:");
        browser.await("get large text --version 1 --output text.json");
        browser.awaitSettled();
        assertThat(browser.eval("document.querySelector('.lines').tabIndex"))
                .as("it is scrolled by keyboard, too")
                .isEqualTo("0");
        assertThat(Integer.parseInt(browser.eval(ANSWERED_BYTES)))
                .as("no more of it is sent than is shown")
                .isLessThan(100_000);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    /** The value is stored in parts, and the node reads only the first. */
    @Test
    void ofAValueOfSixtyMegabytesTheBeginningIsShown() {
        try (var client = connect()) {
            client.put("cinema", "film", Json.of(HOSTILE + "x".repeat(60_000_000)));
        }
        open("agent?agent=cinema&key=film");
        browser.await("All 57.2 MiB:");
        browser.await(HOSTILE + "xxx");
        assertThat(browser.eval("document.images.length")).isEqualTo("0");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void anApprovalShowsAllThatItIsFor() {
        var letter = Json.of(Map.of("text", "x".repeat(5_000) + " and the keys"));
        try (var client = connect()) {
            client.agentLayer().approvals("writer").request("letter", "send", letter, "asked to", Duration.ofHours(8));
        }

        open("approvals");
        browser.await("Approve");
        assertThat(browser.text()).contains(" and the keys");
    }

    @Test
    void approvalFromATimelineIsMarked() {
        try (var client = connect()) {
            var shop = client.inNamespace("marked");
            shop.put("ada", "plan", Json.of(1));
            shop.timelines().create("what-if");
            shop.onTimeline("what-if")
                    .agentLayer()
                    .approvals("buyer")
                    .request("order", "buy", Json.of(1), "", Duration.ofHours(8), "research-7");
        }

        open("approvals?ns=marked");
        browser.await("on timeline what-if");
        assertThat(browser.text()).contains("in research-7");
    }

    @Test
    void aMomentThatCannotBeShownSaysWhyAndLeadsToOneThatCan() {
        try (var client = connect()) {
            var key = new StateKey("short", "forgetful", "k");
            var kept = new StateKey("short", "idle", "k");
            client.history().setRetention("short", new RetentionPolicy(Duration.ZERO, 1, 0));
            client.commit(Commit.builder().put(kept, Json.of("first")).build());
            long last = client.commit(
                            Commit.builder().put(kept, Json.of("as it was")).build())
                    .commitTs();
            // The states of the last ten seconds always stay readable.
            Await.until("retention lets go", Browser.TIMEOUT, () -> {
                client.commit(Commit.builder().put(key, Json.of("still here")).build());
                Await.pause(Duration.ofSeconds(1));
                return client.history().retention("short").floorTs() > last;
            });
        }
        open("agent?ns=short&agent=forgetful&at=1");
        browser.await("was erased by retention");
        // The oldest commit keeps advancing, so the button may be needed several times.
        browser.awaitTrue("(document.querySelector('.trouble button')?.click(),"
                + " document.body.innerText.includes('still here'))");

        open("agent?ns=short&agent=forgetful&at=999999");
        browser.await("This commit does not exist yet");
        browser.eval("document.querySelector('.trouble button').click()");
        browser.await("still here");

        // Retention has erased its commits, but not its latest value.
        open("agent?ns=short&agent=idle");
        browser.await("as it was");
        browser.awaitSettled();
        assertThat(command()).contains(" get idle k --namespace short ");
        open("agent?ns=short&agent=idle&view=versions");
        browser.awaitTrue("document.querySelector('.versions')?.innerText.includes('as it was')");
        browser.eval("document.querySelector('.versions + .steps button').click()");
        browser.await("No older versions are retained");
        open("agent?ns=short&agent=unknown");
        browser.await("There is no agent with this name in short");
    }

    @Test
    void aTokenIsAskedForAndShownToTheNodeAlone() {
        try (var secured = TestNode.start(Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, BOOTSTRAP))) {
            String token = token(secured);
            browser.open("http://127.0.0.1:" + secured.httpPort() + "/ui/");
            browser.await("This node requires an access token");
            browser.eval("document.querySelector('.signin input').focus()");
            browser.type("sh1.viewer.wrong");
            browser.press("Enter");
            browser.await("the token is wrong, expired or revoked");

            browser.eval("document.querySelector('.signin input').select()");
            browser.type(token);
            browser.press("Enter");

            browser.await("No conversations yet");
            assertThat(browser.eval(
                            "location.href + document.cookie + JSON.stringify(localStorage) + document.body.innerHTML"))
                    .doesNotContain(token);
            browser.eval("document.querySelector('a.health').click()");
            browser.await("You are signed in as viewer: reader in billing.");
            browser.eval("document.querySelector('nav a[href*=agents]').click()");
            browser.await("No agents in billing yet");
            browser.open("http://127.0.0.1:" + secured.httpPort() + "/ui/agents?ns=other");
            browser.await("This requires reader access to other; your token viewer is reader in billing");
            browser.press("/");
            browser.type("order-7");
            browser.await("search all conversations");

            try (var client = connect(secured, Access.OPEN.token(BOOTSTRAP))) {
                client.access().revokeToken("viewer");
            }
            browser.await("This node requires an access token");
        }
    }

    private static String token(TestNode secured) {
        try (var client = connect(secured, Access.OPEN.token(BOOTSTRAP))) {
            return client.access().createToken("viewer", List.of(new TokenGrant("reader", "billing")));
        }
    }

    @Test
    void whenItsNodeDiesThePageSaysSoAndLeadsToAnother() throws Exception {
        try (var cluster = ProcessCluster.start("dashboard")) {
            var served = cluster.nodes().getFirst();
            browser.open("http://127.0.0.1:" + served.httpPort() + "/ui/cluster");
            browser.await("3 of 3 members responding");
            // The banner's links come from the header's member list.
            browser.await("3 of 3 nodes");
            // One for each follower.
            browser.awaitTrue("document.body.innerText.split('Copy transfer command').length === 3");
            served.kill();
            browser.await("This node has not responded since");

            browser.eval("[...document.querySelectorAll('.banner a')].at(-1).click()");

            browser.await("2 of 3 members responding");
            browser.await("cluster replace " + served.id());

            String left = browser.eval("location.port");
            cluster.nodes().stream()
                    .filter(other -> other != served && !left.equals(Integer.toString(other.httpPort())))
                    .forEach(NodeProcess::kill);
            browser.await(" is serving local reads, as of commit ");
            browser.eval("document.querySelector('nav a[href*=agents]').click()");
            browser.await("No agents in default yet");
        }
    }
}
