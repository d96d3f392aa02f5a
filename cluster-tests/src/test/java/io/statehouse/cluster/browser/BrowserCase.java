package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Base class for browser tests of the dashboard, each with its own node. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BrowserCase {
    /** A string that would run a script if it were treated as markup. */
    static final String HOSTILE = "<img src=x onerror=document.title='hit'>";

    /** The state of a page whose requests all succeed. */
    static final String HEALTHY = "healthy";

    TestNode node;
    Browser browser;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        assumeTrue(Browser.obstacle().isEmpty(), Browser.obstacle());
        Map<Setting, String> settings = new HashMap<>(settings());
        // The page's commands include the port, so it must be chosen in advance.
        settings.put(Setting.ADDR, "127.0.0.1:" + Ports.freeRun(1));
        node = TestNode.start(settings);
        browser = new Browser(directory);
        browser.show(1280, 800, "light");
    }

    Map<Setting, String> settings() {
        return Map.of();
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
            node.close();
        }
    }

    StatehouseClient connect() {
        return StatehouseClient.connect(ClientOptions.of(node.address()).callTimeout(Browser.TIMEOUT));
    }

    /** Opens a page of the dashboard; the path is relative to {@code /ui/}. */
    void open(String path) {
        open(node, path);
    }

    void open(TestNode served, String path) {
        browser.open("http://127.0.0.1:" + served.httpPort() + "/ui/" + path);
    }

    /** Types into the search box and opens the first suggestion. */
    void search(String text) {
        browser.press("/");
        browser.type(text);
        browser.press("Enter");
    }

    String textOf(String selector) {
        return browser.eval("document.querySelector('" + selector + "').innerText");
    }

    /** Returns the text of each matching element, which must be one line. */
    List<String> textsOf(String selector) {
        return browser.eval("[...document.querySelectorAll('" + selector + "')].map(one => one.innerText).join('\\n')")
                .lines()
                .toList();
    }

    /** Types into a field and submits its form. */
    void submit(String selector, String text) {
        browser.awaitTrue("document.querySelector('" + selector + "') !== null");
        browser.eval("document.querySelector('" + selector + "').focus()");
        browser.type(text);
        browser.press("Enter");
    }

    /** Checks a healthy page, on which no stored text may have become an image or a script, or violated the policy. */
    void checkView(String name) throws IOException {
        browser.awaitSettled();
        checkPage(name, HEALTHY);
        assertThat(count("body :is(img, script)")).isZero();
        assertThat(browser.consoleMessages()).isEmpty();
    }

    int count(String selector) {
        return Integer.parseInt(browser.eval("document.querySelectorAll('" + selector + "').length"));
    }

    /** Checks the layout and accessibility of the open page, most thoroughly if it is healthy. */
    void checkPage(String page, String state) throws IOException {
        PageChecks.check(browser, state + " " + page, state.equals(HEALTHY));
    }

    /** Returns the shell command in the page's footer. */
    String command() {
        return browser.eval("document.querySelector('footer code').title");
    }

    /** Returns the text that the first matching button copies. */
    String copiedBy(String selector) {
        browser.eval("navigator.clipboard.writeText = async text => { window.copied = text; }");
        browser.eval("document.querySelector('" + selector + "').click()");
        browser.awaitTrue("Boolean(window.copied)");
        return browser.eval("copied");
    }

    /** Runs a copied command in bash and returns its output. */
    static String runInShell(String command) throws IOException, InterruptedException {
        Distribution programs = Distribution.assemble();
        var shell =
                programs.command("statehousectl").command("bash", "-c", command).redirectErrorStream(true);
        shell.environment().merge("PATH", programs.script(".").toString(), (path, scripts) -> scripts + ":" + path);
        shell.environment().put("STATEHOUSE_TIMEOUT", "300");
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }
}
