package io.statehouse.cluster.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.statehouse.cli.CommandShell;
import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TokenGrant;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import io.statehouse.cluster.ProjectRoot;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the Keycloak setup of docs/security.md against a real Keycloak. */
class KeycloakCase extends BrowserCase {
    private static final String BOOTSTRAP = "0123456789abcdef0123456789abcdef";
    private static final String PASSWORD = "correct-horse";

    /** The dashboard has no button for it, so this sends an erasure with the tab's token. */
    private static final String ERASE = """
        fetch("../statehouse.v1.ErasureService/Erase", {
          method: "POST",
          headers: { "Content-Type": "application/json", Authorization: `Bearer ${sessionStorage["statehouse.token:/ui/"]}` },
          body: JSON.stringify({ namespace: "shop", reason: "test" }),
        }).then(async response => `${response.status} ${await response.text()}`)
        """;

    private final String httpAddress = "127.0.0.1:" + Ports.freeRun(1);
    private Keycloak keycloak;
    private String agentToken;

    @BeforeAll
    @Override
    void start(@TempDir Path directory) throws Exception {
        String documented = documented("json").replace("https://statehouse.example.org", "http://" + httpAddress);
        var realm = new HashMap<>(Json.parse(documented).toMap());
        realm.put("users", List.of(user("dana", "support"), user("guest")));
        keycloak = new Keycloak(Files.createDirectory(directory.resolve("keycloak")), realm);
        keycloak.awaitReady();
        super.start(directory);
        try (var bootstrap = connect(BOOTSTRAP)) {
            agentToken = bootstrap.access().createToken("agent", List.of(new TokenGrant("writer", "shop")));
        }
    }

    @Override
    Map<Setting, String> settings() {
        var settings = new HashMap<>(Map.of(Setting.HTTP_ADDR, httpAddress, Setting.AUTH_BOOTSTRAP, BOOTSTRAP));
        documented("properties")
                .replace("https://keycloak.example.org", keycloak.url())
                .lines()
                .map(line -> line.split(" = ", 2))
                .forEach(pair -> settings.put(
                        Setting.valueOf(pair[0].toUpperCase(Locale.ROOT).replace('.', '_')), pair[1]));
        return settings;
    }

    @BeforeEach
    void forgetKeycloakSession() {
        browser.clearCookies();
    }

    @AfterAll
    void stopKeycloak() {
        if (keycloak != null) {
            keycloak.close();
        }
    }

    @Test
    void notifiedApproverSignsInApprovesAndCannotErase() throws Exception {
        try (var agent = connect(agentToken)) {
            new RecordedTurn(agent.agentLayer(), "ticket-7", "run", "u-42", "Refund my order")
                    .requestApproval("{\"amount\": 410}");
            String link = notifiedLink();
            browser.show(390, 800, "light");
            browser.open(link);
            browser.click("button", "Sign in with SSO");
            enterPassword("dana");
            browser.await("needs approval");
            assertThat(browser.eval("location.href")).isEqualTo(link);
            // Makes a renewal due, so that the decision is sent with a refreshed token.
            browser.eval(
                    "[window.first = sessionStorage['statehouse.token:/ui/'], Date.now = (now => () => now() + 300_000)(Date.now)]");
            browser.awaitTrue("JSON.parse(sessionStorage['statehouse.token:/ui/:session']).idToken !== first");

            browser.click("button", "Approve");

            browser.await("Approved by dana");
            assertThat(textOf(".request [role=status]")).contains("verified");
            checkPage("keycloak approval", HEALTHY);
            assertThat(agent.agentLayer()
                            .query("approval.get", Map.of("id", "refund@1"))
                            .text())
                    .contains("\"status\":\"approved\"", "\"by\":\"oidc:dana\"");
            assertThat(browser.evalAsync(ERASE)).startsWith("403").contains("does not grant operator");
        }
        browser.click("button", "Sign out");
        browser.click("button", "Sign in with SSO");
        browser.awaitTrue("document.querySelector('#password') !== null");
    }

    @Test
    void personWithoutAGroupIsToldSo() {
        open("");
        browser.click("button", "Sign in with SSO");
        enterPassword("guest");

        browser.await("guest has no access");
    }

    @ParameterizedTest(name = "--browser={0}")
    @ValueSource(booleans = {false, true})
    void deviceAndLoopbackFlowsSignInTheCommandLine(boolean isLoopback, @TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        var command = Distribution.assemble()
                .command("statehousectl", "login", "--address", node.address(), "--timeout", "2m");
        if (isLoopback) {
            command.command().add("--browser");
        }
        command.environment().put("BROWSER", "");
        command.environment().put("XDG_CONFIG_HOME", home.toString());
        Process login = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Await.until(
                    "login shows a URL",
                    Browser.TIMEOUT,
                    () -> !login.isAlive() || Keycloak.read(output).contains(isLoopback ? "this machine" : "the code"));
            assertThat(output).content(UTF_8).contains("Open " + keycloak.url());
            browser.open(Files.readString(output).replaceFirst("(?s).*Open (\\S+).*", "$1"));
            enterPassword("dana");
            if (isLoopback) {
                browser.await("close this tab");
            } else {
                submit("[name=accept]", "");
            }
            assertThat(login.onExit()).succeedsWithin(Browser.TIMEOUT);
        } finally {
            login.destroyForcibly();
        }
        assertThat(output).content(UTF_8).contains("Signed in as dana");
        String id = isLoopback ? "by-loopback" : "by-device";
        try (var agent = connect(agentToken)) {
            agent.put("ada", "card", Json.of(1));
            agent.agentLayer().approvals("support").request(id, "refund", Json.of(Map.of()), "", Duration.ofHours(1));
        }
        makeRenewalDue(home.resolve("statehouse/logins"));
        var shell = shell("XDG_CONFIG_HOME", home.toString());

        assertThat(shell.run("approval", "decide", id, "--approve").screen()).doesNotContain("Cannot renew", "✗");
        assertThat(shell.run("approval", "show", id, "--json").screen()).contains("oidc:dana");
        assertThat(shell.run("erase", "ada", "card", "--reason", "test", "--yes")
                        .screen())
                .contains("PERMISSION_DENIED");
        assertThat(shell.run("logout").screen()).isEqualTo("✓ Signed out dana\n");
    }

    private String notifiedLink() throws IOException {
        List<String> posts = new CopyOnWriteArrayList<>();
        var webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            posts.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        webhook.start();
        try {
            String url = "http://127.0.0.1:" + webhook.getAddress().getPort();
            var run = shell("STATEHOUSE_TOKEN", agentToken)
                    .run("notify", "--once", "--webhook", url, "--dashboard", "http://" + httpAddress);
            assertThat(posts).as(run.screen()).hasSize(1);
            return String.valueOf(Json.parse(posts.getFirst()).toMap().get("url"));
        } finally {
            webhook.stop(0);
        }
    }

    private void enterPassword(String username) {
        browser.awaitTrue("document.readyState === 'complete' && document.querySelector('#username') !== null");
        browser.eval("document.querySelector('#username').focus()");
        browser.type(username);
        submit("#password", PASSWORD);
    }

    private CommandShell shell(String variable, String value) {
        return new CommandShell(Map.of(
                variable,
                value,
                "STATEHOUSE_ADDRESS",
                node.address(),
                "STATEHOUSE_NAMESPACE",
                "shop",
                "STATEHOUSE_TIMEOUT",
                "120",
                "NO_COLOR",
                "1"));
    }

    private StatehouseClient connect(String token) {
        return StatehouseClient.connect(ClientOptions.of(node.address())
                .namespace("shop")
                .access(Access.OPEN.token(token))
                .callTimeout(Browser.TIMEOUT));
    }

    private static void makeRenewalDue(Path logins) throws IOException {
        try (Stream<Path> files = Files.list(logins)) {
            for (Path file : files.toList()) {
                Files.writeString(file, Files.readString(file).replaceAll("_ms\": ?\\d+", "_ms\":0"));
            }
        }
    }

    private static Map<String, Object> user(String name, String... groups) {
        return Map.of(
                "username",
                name,
                "email",
                name + "@example.org",
                "firstName",
                name,
                "lastName",
                "Test",
                "enabled",
                true,
                "groups",
                List.of(groups),
                "credentials",
                List.of(Map.of("type", "password", "value", PASSWORD)));
    }

    private static String documented(String language) {
        return Keycloak.read(ProjectRoot.find().resolve("docs/security.md"))
                .replaceFirst("(?s).*?### Keycloak.*?```" + language + "\n(.*?)```.*", "$1");
    }
}
