package io.statehouse.cluster.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.statehouse.cli.agent.ScriptedRun;
import io.statehouse.client.Access;
import io.statehouse.client.Approval;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TokenGrant;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Who may act in the dashboard, what a click is bound to, and what stored text cannot do. */
class DashboardActionsCase extends BrowserCase {
    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";

    /** Holds back the page's queries until {@code release()}, so that it keeps showing what it has. */
    private static final String STALL = """
        (() => {
          const real = window.fetch;
          const held = new Promise(done => { window.release = done; });
          window.fetch = (address, how) => address.endsWith("/Query") ? held.then(() => real(address, how)) : real(address, how);
        })()
        """;

    private static Approval request(StatehouseClient client, String id) {
        Json arguments = Json.of(Map.of("amount", 410));
        return client.agentLayer().approvals("support").request(id, "refund", arguments, "", Duration.ofHours(8));
    }

    private static String approval(StatehouseClient client, String id) {
        return client.agentLayer().query("approval.get", Map.of("id", id)).text();
    }

    private static StatehouseClient connect(TestNode to, Access access) {
        return StatehouseClient.connect(
                ClientOptions.of(to.address()).access(access).callTimeout(Browser.TIMEOUT));
    }

    /** Returns a script that approves "order" from the current page and resolves to the HTTP status, or to "blocked". */
    private static String approveBy(TestNode target, String options) {
        return "fetch('http://127.0.0.1:" + target.httpPort()
                + "/statehouse.v1.AgentService/Execute', { method: 'POST',"
                + " body: JSON.stringify({ namespace: 'default', method: 'approval.decide',"
                + " params: { id: 'order', decision: 'approved', by: 'page' } }), " + options
                + " }).then(response => response.status, () => 'blocked')";
    }

    @Test
    void whenTwoPeopleDecideTheSecondSeesWhoDid() {
        try (var connection = connect()) {
            var client = connection.inNamespace("race");
            Approval shown = request(client, "order");
            open("?in=race");
            browser.await("needs approval");
            browser.eval(STALL);
            client.agentLayer().approvals("dana").approve(shown, "dana", "looks right");

            browser.click("button", "Reject");
            browser.awaitTrue("document.querySelector('.request [role=alert]') !== null");
            browser.eval("release()");

            browser.await("Your decision was not recorded");
            assertThat(textOf(".request")).contains("Approved by dana", "looks right");
            assertThat(approval(client, "order")).contains("\"status\":\"approved\"");
        }
    }

    @Test
    void possibleRepetitionIsShownBesideTheEarlierCall() {
        try (var connection = connect()) {
            var client = connection.inNamespace("repeated");
            String id = new ScriptedRun(client.agentLayer(), "chat", "r1").askAboutRepetition();
            open("approvals?ns=repeated&id=" + id);
            browser.await("receipt 7");
            assertThat(textOf(".request")).contains("memo\tthe order A", "memo\torder A", "Execute again");

            browser.click("button", "It is this one");

            browser.await("Identified as refund@r1");
            assertThat(approval(client, id)).contains("\"same_as\":\"refund@r1\"");
        }
    }

    @Test
    void clickIsBoundToTheArgumentsShown() {
        try (var connection = connect()) {
            var client = connection.inNamespace("swapped");
            request(client, "order");
            client.agentLayer()
                    .approvals("support")
                    .request("other", "refund", Json.of(Map.of("amount", 9_000)), "", Duration.ofHours(8));
            open("approvals?ns=swapped&id=order");
            browser.await("amount\t410");
            browser.eval(STALL);
            client.put(
                    "@approvals",
                    "request/order",
                    client.get("@approvals", "request/other").require());

            browser.click("button", "Approve");

            browser.awaitTrue("document.querySelector('.request [role=alert]') !== null");
            assertThat(approval(client, "order")).contains("\"status\":\"pending\"");
        }
    }

    @Test
    void largeArgumentsMustBeShownBeforeTheyAreApproved() {
        try (var client = connect()) {
            Json letter = Json.of(Map.of("text", "x".repeat(20_000) + " and the keys"));
            client.inNamespace("large")
                    .agentLayer()
                    .approvals("writer")
                    .request("letter", "send", letter, "", Duration.ofHours(8));
        }
        open("approvals?ns=large");
        browser.await("Reject");
        assertThat(count(".button.first")).isZero();

        browser.click("button", "Show all arguments");
        browser.await(" and the keys");
        browser.click("button", "Approve");
        browser.await("Approved by");
    }

    @Test
    void readerSeesNoButtonsAndIsRefusedWhileAnOperatorDecides() throws Exception {
        try (var secured = TestNode.start(Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, BOOTSTRAP));
                var admin = connect(secured, Access.OPEN.token(adminToken(secured)));
                var other = new OtherOrigin()) {
            request(admin, "order");
            String reader = admin.access().createToken("viewer", List.of(new TokenGrant("reader", "*")));
            String operator = admin.access().createToken("dana", List.of(new TokenGrant("operator", "default")));
            open(secured, "");
            signIn(reader);
            assertThat(count(".request .form")).isZero();
            assertThat(browser.evalAsync(approveBy(secured, headers(reader)))).isEqualTo("403");

            browser.click("button", "Sign out");
            signIn(operator);
            browser.open(other.url());
            browser.await("another site");
            assertThat(browser.evalAsync(approveBy(secured, headers(operator)))).isEqualTo("blocked");
            assertThat(approval(admin, "order")).contains("\"status\":\"pending\"");

            open(secured, "");
            browser.click("button", "Approve");
            browser.await("Approved by dana");
        }
    }

    private static String adminToken(TestNode secured) {
        try (var bootstrap = connect(secured, Access.OPEN.token(BOOTSTRAP))) {
            return bootstrap.access().createToken("admin", List.of(new TokenGrant("admin", "*")));
        }
    }

    private static String headers(String token) {
        return "headers: { 'Content-Type': 'application/json', Authorization: 'Bearer " + token + "' }";
    }

    private void signIn(String token) {
        browser.await("This node requires an access token");
        browser.eval("document.querySelector('.signin input').focus()");
        browser.type(token);
        browser.press("Enter");
        browser.await("needs approval");
    }

    @Test
    void pageOfAnotherOriginCannotActWithoutTokens() throws Exception {
        try (var client = connect();
                var other = new OtherOrigin()) {
            request(client, "order");
            browser.open(other.url());
            browser.await("another site");
            String json = "headers: { 'Content-Type': 'application/json' }";

            assertThat(browser.evalAsync(approveBy(node, json))).isEqualTo("blocked");
            browser.evalAsync(approveBy(node, "mode: 'no-cors'"));
            assertThat(approval(client, "order")).contains("\"status\":\"pending\"");

            open("");
            browser.awaitSettled();
            assertThat(browser.evalAsync(approveBy(node, json)))
                    .as("the same request from the dashboard")
                    .isEqualTo("200");
        }
    }

    @Test
    void readOnlyDashboardOffersCommandsInsteadOfButtons() throws Exception {
        try (var readOnly = TestNode.start(Map.of(Setting.HTTP_DASHBOARD_READONLY, "true"));
                var client = connect(readOnly, Access.OPEN)) {
            open(readOnly, "");
            browser.await("No conversations yet");
            browser.awaitSettled();
            checkPage("first-run", HEALTHY);

            request(client, "order");
            browser.await("Copy approve command");
            assertThat(count(".request .buttons")).isZero();
            assertThat(browser.evalAsync(approveBy(readOnly, "headers: { 'Content-Type': 'application/json' }")))
                    .isEqualTo("403");
            assertThat(approval(client, "order")).contains("\"status\":\"pending\"");
        }
    }

    @Test
    void hostileConversationStaysTextAndLoadsNothing() throws Exception {
        try (var client = connect();
                var other = new OtherOrigin()) {
            String image = other.url() + "pixel.png";
            String svg = "data:image/svg+xml;base64,PHN2Zy8+";
            var parts = List.of(
                    Map.of("type", "text", "content", HOSTILE + " \u202eabc ![x](" + image + ")"),
                    Map.of("type", "uri", "modality", "image", "uri", image),
                    Map.of("type", "uri", "modality", "image", "uri", svg),
                    Map.of("type", HOSTILE, "content", 7));
            var events = List.of(
                    Map.of(
                            "key",
                            "1",
                            "type",
                            "user_message",
                            "payload",
                            Map.of("message", Map.of("role", "user", "parts", parts))),
                    Map.of(
                            "key",
                            "2",
                            "type",
                            "tool_called",
                            "payload",
                            Map.of("name", HOSTILE, "arguments", Map.of(HOSTILE, image))),
                    Map.of(
                            "key",
                            "3",
                            "type",
                            "llm_response",
                            "payload",
                            Map.of("message", Map.of("role", 7, "parts", 7))),
                    Map.of("key", "4", "type", "tool_result", "payload", List.of()));
            var create = Map.of("labels", Map.of("agent", HOSTILE, HOSTILE, "javascript:alert(1)"));
            client.inNamespace("hostile")
                    .agentLayer()
                    .execute("events.record", Map.of("session_id", HOSTILE, "create", create, "events", events));

            open("?in=hostile");
            browser.click(".row-conversation b", HOSTILE);
            browser.click(".role-tool button", "Why?");
            browser.await("Model request");
            browser.awaitSettled();
            checkPage("hostile", HEALTHY);

            assertThat(browser.text())
                    .contains("\\u202eabc", "Image, not loaded: " + image, "Image, not loaded: " + svg);
            assertThat(count("img, a:not([href^=\"/ui/\"])")).isZero();
            assertThat(browser.consoleMessages()).isEmpty();
            assertThat(other.requests).isEmpty();
        }
    }

    /** A web server of the test's own on another loopback port. */
    private static final class OtherOrigin implements AutoCloseable {
        private final List<String> requests = new CopyOnWriteArrayList<>();
        private final HttpServer server;

        private OtherOrigin() throws IOException {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                requests.add(exchange.getRequestURI().toString());
                byte[] page = "<!doctype html><p>another site".getBytes(UTF_8);
                exchange.getResponseHeaders().add("Content-Type", "text/html");
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
                exchange.close();
            });
            server.start();
        }

        private String url() {
            return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }
}
