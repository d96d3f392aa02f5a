package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Ports;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import io.statehouse.node.oidc.MockIssuer;
import io.statehouse.node.oidc.MockSignIn;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code statehousectl login} and {@code logout}, against a mock issuer. */
@Tag("cluster")
class LoginCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String REFRESH = "refresh_token";
    private static final String GRANTS = "support=approver:default; sre=operator:*";

    private final MockIssuer issuer = new MockIssuer();
    private final MockSignIn provider = new MockSignIn(issuer);
    private final Map<Setting, String> settings = issuer.settings(GRANTS);
    private TestNode node;
    private CommandShell shell;
    private Path logins;
    private Path opened;
    private String operator;

    @BeforeEach
    void start(@TempDir Path home) throws IOException {
        settings.put(Setting.ADDR, "127.0.0.1:" + Ports.freeRun(1));
        node = TestNode.start(settings);
        logins = home.resolve(".config/statehouse/logins");
        operator = "--token-file=" + Files.writeString(home.resolve("token"), issuer.token("sre@example.org", "sre"));
        opened = home.resolve("browser.url");
        Path browser = Files.writeString(home.resolve("browser"), """
            #!/bin/sh
            printf %s "$1" > "$0.part" && mv "$0.part" "$0.url"
            """);
        Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
        shell = new CommandShell(Map.of(
                "BROWSER",
                browser.toString(),
                "HOME",
                home.toString(),
                "STATEHOUSE_ADDRESS",
                node.address(),
                "STATEHOUSE_TIMEOUT",
                "60",
                "NO_COLOR",
                "1"));
    }

    @AfterEach
    void stop() {
        node.close();
        issuer.close();
    }

    @Test
    void signInIsPrivateAndLastsUntilLogout() throws IOException {
        assertThat(whoAmI()).contains("UNAUTHENTICATED", "run statehousectl login");
        provider.errors.add("authorization_pending");

        var login = shell.run("login", "--quiet", "--json");

        assertThat(login.err()).isEqualTo("Open " + issuer.issuer() + "/confirm and confirm the code WDJB-MJHT\n");
        assertThat(login.out()).isEqualTo("{\"name\":\"dana@example.org\"}\n");
        assertThat(whoAmI()).contains("oidc:dana@example.org", "approver:default");
        assertThat(shell.run("token", "show", operator).screen()).contains("sre@example.org");
        assertThat(permissions(logins)).isEqualTo("rwx------");
        assertThat(secrets())
                .hasSize(2)
                .allSatisfy(file -> assertThat(permissions(file)).isEqualTo("rw-------"));

        assertThat(shell.run("logout").screen()).isEqualTo("✓ Signed out dana@example.org\n");

        assertThat(secrets()).isEmpty();
        assertThat(provider.refreshTokens).isEmpty();
        assertThat(whoAmI()).contains("UNAUTHENTICATED");
        assertThat(shell.run("logout").screen()).contains("Nobody is signed in");
    }

    /** Each of these nodes would accept the token if it were sent. */
    @Test
    void tokensAreNotSentToAnotherCluster() throws IOException {
        login();
        makeDue("renew_ms");
        try (var other = TestNode.start(issuer.settings(GRANTS))) {
            for (String addresses : List.of(other.address(), node.address() + "," + other.address())) {
                assertThat(shell.run("token", "show", "--address", addresses).screen())
                        .contains("UNAUTHENTICATED");
            }
        }
        node.close();
        settings.put(Setting.OIDC_DEVICE_CLIENT_ID, "of-another-cluster");
        node = TestNode.start(settings);

        assertThat(whoAmI()).contains("UNAUTHENTICATED");
        assertThat(shell.run("logout").screen()).contains("not revoked", "another cluster");
        assertThat(provider.count(REFRESH)).isZero();
        assertThat(provider.refreshTokens).hasSize(1);
    }

    @Test
    void signInOverTlsIsNotUsedInPlaintext() throws IOException {
        login();
        edit("grpc:", "grpcs:");

        assertThat(whoAmI()).contains("UNAUTHENTICATED");
    }

    @Test
    void concurrentCommandsRenewOnce() throws IOException {
        login();
        makeDue("renew_ms|expires_ms");
        provider.group = "sre";

        var runs = Stream.generate(() -> inBackground("token", "show")).limit(4).toList();

        assertThat(runs).allSatisfy(run -> assertThat(run.join().screen()).contains("operator:*"));
        assertThat(provider.count(REFRESH)).isOne();
    }

    @Test
    void refreshWithoutAnIdTokenKeepsTheSignIn() throws IOException {
        provider.renewsIdTokens = false;
        login();

        for (int renewals = 1; renewals <= 2; renewals++) {
            makeDue("renew_ms");
            assertThat(whoAmI()).contains("approver:default").doesNotContain("Cannot renew");
            assertThat(provider.count(REFRESH)).isEqualTo(renewals);
        }
    }

    @Test
    void browserFlowUsesTheCommandLinesClientAndIgnoresOtherRedirects() throws Exception {
        node.close();
        settings.put(Setting.OIDC_DEVICE_CLIENT_ID, "terminal");
        node = TestNode.start(settings);
        int port = Ports.freeRun(1);
        var login = inBackground("login", "--browser", "--port", String.valueOf(port));
        String url = openedUrl();
        String callback = "http://127.0.0.1:" + port + "/callback";

        assertThat(visit(callback + "?code=stale&state=earlier")).contains("another sign-in");
        assertThat(visit(callback + "?error=access_denied")).contains("another sign-in");
        assertThat(shell.run("login", "--browser", "--port=" + port).screen()).contains("choose another --port");
        assertThat(visit(url)).contains("close this tab");

        assertThat(login).succeedsWithin(TIMEOUT);
        assertThat(login.join().screen()).contains("Open " + url, "Signed in as dana@example.org");
        makeDue("renew_ms|expires_ms");
        assertThat(whoAmI()).contains("approver:default");
        assertThat(provider.requests)
                .hasSize(3)
                .allSatisfy(request -> assertThat(request).containsEntry("client_id", "terminal"));
        assertThatIOException().isThrownBy(() -> visit(callback));
    }

    @Test
    void browserFlowExplainsFailuresAndSavesNothing() throws Exception {
        assertThat(shell.run("login", "--port=8400").screen()).contains("requires --browser");
        assertThat(shell.run("login", "--browser", "--port=65536").screen()).contains("use 1 to 65535");
        provider.errors.add("access_denied&error_description=not+assigned");
        var login = inBackground("login", "--browser");

        visit(openedUrl());

        assertThat(login).succeedsWithin(TIMEOUT);
        assertThat(login.join().screen()).contains("refused: access_denied (not assigned)");
        assertThat(logins).doesNotExist();
    }

    @Test
    void watchOutlivesItsToken() {
        provider.life = Duration.ofSeconds(12);
        login();
        var watch = inBackground("watch", "--from", "1", "--limit", "1");
        Await.until("the first token has expired", TIMEOUT, () -> provider.count(REFRESH) >= 2 || watch.isDone());

        shell.run("put", "ada", "late-key", "1", operator);

        assertThat(watch).succeedsWithin(TIMEOUT);
        assertThat(watch.join().screen()).contains("late-key");
    }

    @Test
    void outageKeepsTheSignInAndARefusalEndsIt() throws IOException {
        login();
        makeDue("renew_ms");
        issuer.setDown(true);
        assertThat(whoAmI()).contains("Cannot renew", "identity provider is unavailable", "approver:default");
        assertThat(shell.run("login").screen()).contains("UNAVAILABLE", "identity provider is unavailable");

        issuer.setDown(false);
        provider.refreshTokens.clear();
        makeDue("expires_ms");
        assertThat(whoAmI()).contains("invalid_grant", "has expired", "run statehousectl login");
    }

    @Test
    void failuresAreExplainedAndSaveNothing() {
        provider.errors.add("access_denied");
        assertThat(shell.run("login").screen())
                .contains("the identity provider refused: access_denied", "login --browser");
        provider.group = "sales";
        assertThat(shell.run("login").screen()).contains("dana@example.org has no access", "oidc.grants");
        try (var plain = TestNode.start()) {
            assertThat(shell.run("login", "--address", plain.address()).screen())
                    .contains("has no sign-in");
        }
        assertThat(logins).doesNotExist();
    }

    @Test
    void damagedFileIsReplacedByTheNextLogin() throws IOException {
        login();
        edit("}", "");
        assertThat(whoAmI()).contains("run statehousectl login");

        login();

        assertThat(whoAmI()).contains("approver:default");
    }

    private void login() {
        var run = shell.run("login");
        assertThat(run.code()).as(run.screen()).isEqualTo(CommandExit.OK);
    }

    private String openedUrl() throws IOException {
        Await.until("login starts the browser", TIMEOUT, () -> Files.exists(opened));
        return Files.readString(opened);
    }

    private static String visit(String url) throws IOException, InterruptedException {
        try (var http = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()) {
            var request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private String whoAmI() {
        return shell.run("token", "show").screen();
    }

    private CompletableFuture<CommandShell.Run> inBackground(String... words) {
        return CompletableFuture.supplyAsync(() -> shell.run(words), Thread::startVirtualThread);
    }

    private void makeDue(String fields) throws IOException {
        edit("\"(" + fields + ")\": ?\\d+", "\"$1\":0");
    }

    private void edit(String pattern, String replacement) throws IOException {
        for (Path file : secrets()) {
            Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
        }
    }

    private List<Path> secrets() throws IOException {
        try (Stream<Path> files = Files.list(logins)) {
            return files.filter(file -> !file.endsWith("lock")).toList();
        }
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
