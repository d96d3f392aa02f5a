package io.statehouse.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The dashboard's files: their headers, size and imports, and who may change something through it. */
class DashboardFilesTest {
    /** Over the wire, in bytes. */
    private static final int ALL_BYTES_MAX = 264 << 10;

    private static final int FIRST_VIEW_BYTES_MAX = 125 << 10;

    /** There for people and their tools. */
    private static final Set<String> NOT_SERVED = Set.of(
            "index.html",
            "package.json",
            "vendor/preact.d.ts",
            "vendor/preact.LICENSE",
            "vendor/htm.LICENSE",
            "vendor/marked.esm.d.ts",
            "vendor/marked.LICENSE",
            "vendor/uPlot.esm.d.ts",
            "vendor/uplot.LICENSE");

    private static final String EXECUTE = "/statehouse.v1.AgentService/Execute";
    private static final Pattern IMPORT = Pattern.compile("(?:from |import )\"(\\.[^\"]+)\"");
    private static final Pattern LATE_IMPORT = Pattern.compile("import\\(\"(\\.[^\"]+)\"\\)");
    private static final Pattern CALL = Pattern.compile("\"([A-Z][A-Za-z]+Service)/([A-Za-z]+)\"");

    private static final HttpClient HTTP =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
        HTTP.shutdownNow();
    }

    private static HttpResponse<String> get(TestNode asked, String path, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + asked.httpPort() + path));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static Path directory() throws Exception {
        return Objects.requireNonNull(Path.of(Objects.requireNonNull(DashboardFiles.class.getResource("/ui/index.html"))
                        .toURI())
                .getParent());
    }

    private static String read(String name) throws Exception {
        return new String(DashboardFiles.content(name), StandardCharsets.UTF_8);
    }

    @Test
    void thePageAndAllThatItNamesIsServedWithItsHeaders() throws Exception {
        HttpResponse<String> page = get(node, "/ui/");
        String files = page.body().replaceFirst("(?s).*\"(files/[0-9a-f]{16}/)app.js\".*", "/ui/$1");

        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).as("only a local node names a path").contains("name=\"token-file\" content=\"\"");
        assertThat(page.headers().firstValue("Cache-Control")).contains("no-cache");
        assertThat(page.headers().firstValue("Content-Type")).contains("text/html; charset=utf-8");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains(
                        "default-src 'none'",
                        "script-src 'self';",
                        "style-src 'self';",
                        "frame-ancestors 'none'",
                        "require-trusted-types-for 'script'",
                        "trusted-types 'none'")
                .doesNotContain("unsafe", "http", "*");
        for (String name : DashboardFiles.NAMES) {
            HttpResponse<String> file = get(node, files + name);
            assertThat(file.statusCode()).as(name).isEqualTo(200);
            assertThat(file.body()).as(name).isEqualTo(read(name));
            assertThat(file.headers().firstValue("Cache-Control").orElseThrow()).contains("immutable");
            assertThat(file.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith(
                            name.endsWith(".js") ? "text/javascript" : name.endsWith(".css") ? "text/css" : "image/");
            assertThat(file.headers().map())
                    .containsEntry("Content-Security-Policy", List.of(DashboardFiles.POLICY))
                    .containsEntry("X-Content-Type-Options", List.of("nosniff"))
                    .containsEntry("Referrer-Policy", List.of("no-referrer"))
                    .containsEntry("Cross-Origin-Resource-Policy", List.of("same-origin"));
        }
        assertThat(get(node, files + "other.js").statusCode()).isEqualTo(404);
        assertThat(get(node, "/ui/agent?agent=a%2Fb").body()).isEqualTo(page.body());
    }

    @Test
    void filesAreCompressedForThoseWhoTakeIt() throws Exception {
        var page = URI.create("http://127.0.0.1:" + node.httpPort() + "/ui/");
        var asked = HttpRequest.newBuilder(page).header("Accept-Encoding", "br, gzip");
        var zipped = HTTP.send(asked.build(), HttpResponse.BodyHandlers.ofByteArray());

        assertThat(zipped.headers().firstValue("Content-Encoding")).contains("gzip");
        try (var plain = new GZIPInputStream(new ByteArrayInputStream(zipped.body()))) {
            assertThat(new String(plain.readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo(get(node, "/ui/").body());
        }
        assertThat(get(node, "/ui/", "Accept-Encoding", "gzip;q=0").headers().firstValue("Content-Encoding"))
                .isEmpty();
    }

    /** Browsers keep them for good, so other files must have other addresses. */
    @Test
    void filesStandBelowAHashOfAllOfThem() throws Exception {
        MessageDigest all = MessageDigest.getInstance("SHA-256");
        for (String name : DashboardFiles.NAMES) {
            all.update(read(name).getBytes(StandardCharsets.UTF_8));
        }

        assertThat(get(node, "/ui/").body())
                .contains("\"files/" + HexFormat.of().formatHex(all.digest(), 0, 8) + "/app.js");
    }

    @Test
    void everyFileThatIsThereIsServed() throws Exception {
        Path directory = directory();
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> directory.relativize(file).toString())
                            .filter(name -> !NOT_SERVED.contains(name)))
                    .containsExactlyInAnyOrderElementsOf(DashboardFiles.NAMES);
        }
    }

    @Test
    void everyImportLeadsToAFile() throws Exception {
        for (String name : DashboardFiles.NAMES) {
            assertThat(imports(name, IMPORT)).as(name).isSubsetOf(DashboardFiles.NAMES);
            assertThat(imports(name, LATE_IMPORT)).as(name).isSubsetOf(DashboardFiles.NAMES);
        }
    }

    @Test
    void noModuleImportsAPackageName() throws Exception {
        for (String name : DashboardFiles.NAMES) {
            assertThat(read(name)).as(name).doesNotContainPattern("\\} ?from ?\"[^.]");
        }
    }

    /** JSON can set {@code constructor} to null but not to undefined, so only the strict test keeps stored data from becoming markup. */
    @Test
    void preactDoesNotTakeJsonForAnElement() throws Exception {
        assertThat(read("vendor/preact.module.js")).containsPattern("if\\(void 0!==\\w+\\.constructor\\)return null");
    }

    private static Set<String> imports(String name, Pattern kind) throws Exception {
        return kind.matcher(read(name))
                .results()
                .map(found ->
                        Path.of(name).resolveSibling(found.group(1)).normalize().toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void theFilesStayWithinTheirBudget() throws Exception {
        long all = zipped(read("index.html"));
        for (String name : DashboardFiles.NAMES) {
            all += zipped(read(name));
        }
        assertThat(all).as("all files").isLessThan(ALL_BYTES_MAX);

        Set<String> first = new TreeSet<>(List.of("style.css", "icon.svg"));
        Deque<String> left = new ArrayDeque<>(List.of("app.js"));
        while (!left.isEmpty()) {
            String name = left.pop();
            if (first.add(name)) {
                left.addAll(imports(name, IMPORT));
            }
        }
        long firstView = zipped(read("index.html"));
        for (String name : first) {
            firstView += zipped(read(name));
        }
        assertThat(firstView).as("the first view: " + first).isLessThan(FIRST_VIEW_BYTES_MAX);
        // Else the browser would find out about them one after another.
        assertThat(first.stream().filter(name -> name.endsWith(".js")))
                .allSatisfy(name -> assertThat(read("index.html")).contains("/" + name + "\""));
    }

    private static long zipped(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(bytes)) {
            zip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.size();
    }

    @Test
    void nothingMakesMarkupOrCodeOfTextOrLeadsElsewhere() throws Exception {
        for (String name : DashboardFiles.NAMES) {
            if (name.equals("vendor/preact.module.js")) {
                // Preact sets innerHTML only for dangerouslySetInnerHTML, and Trusted Types would block that.
                continue;
            }
            assertThat(read(name))
                    .as(name)
                    .doesNotContain("dangerouslySetInnerHTML")
                    .doesNotContainPattern(
                            "innerHTML\\s*=|outerHTML|insertAdjacentHTML|document\\.write|\\beval\\(|new Function")
                    .doesNotContainPattern("style=\"");
            if (!name.startsWith("vendor/")) {
                assertThat(read(name).replace("http://www.w3.org/2000/svg", ""))
                        .as(name)
                        .doesNotContainPattern("https?://[a-z]");
            }
        }
        assertThat(read("index.html")).doesNotContainPattern("<script(?! type=\"module\" src=)|<style|https?:");
    }

    @Test
    void onlyTheActionsModuleChangesAnything() throws Exception {
        Set<String> writes = new TreeSet<>();
        int calls = 0;
        for (String name : DashboardFiles.NAMES) {
            for (MatchResult call : CALL.matcher(read(name)).results().toList()) {
                calls++;
                if (levelOf(call.group(1), call.group(2)) != IdempotencyLevel.NO_SIDE_EFFECTS) {
                    writes.add(call.group(2));
                }
            }
            if (!name.equals("actions.js")) {
                assertThat(read(name)).as(name).doesNotContain("\"execute\"", "\"createTimeline\"");
            }
        }
        assertThat(calls).isGreaterThan(10);
        assertThat(writes).containsExactly("CreateTimeline", "EndSignIn", "Execute", "RedeemSignIn", "StartSignIn");
    }

    @Test
    void importsHaveNoCycle() throws Exception {
        Set<String> remaining = new TreeSet<>(DashboardFiles.NAMES);
        for (int before = 0; before != remaining.size(); ) {
            before = remaining.size();
            for (String name : List.copyOf(remaining)) {
                if (imports(name, IMPORT).stream().noneMatch(remaining::contains)) {
                    remaining.remove(name);
                }
            }
        }
        assertThat(remaining).as("modules in a cycle, or that import one").isEmpty();
    }

    @Test
    void otherOriginsCannotAct() throws Exception {
        for (String path : List.of(EXECUTE, "/", "/mcp")) {
            for (String origin : List.of("http://127.0.0.1:1", "https://other.example", "null")) {
                assertThat(post(node, path, "Origin", origin)).as(origin + path).isEqualTo(403);
            }
        }
        assertThat(post(node, EXECUTE, "Origin", "http://127.0.0.1:" + node.httpPort()))
                .isEqualTo(200);
    }

    @Test
    void readOnlySettingRefusesTheDashboardsChangesButNotThoseOfPrograms() throws Exception {
        try (var readOnly = TestNode.start(Map.of(Setting.HTTP_DASHBOARD_READONLY, "true"))) {
            String own = "http://127.0.0.1:" + readOnly.httpPort();
            assertThat(get(readOnly, "/ui/").body()).contains("name=\"read-only\" content=\"true\"");
            for (String path : List.of(EXECUTE, "/statehouse.v1.TimelineService/CreateTimeline", "/", "/mcp")) {
                assertThat(post(readOnly, path, "Origin", own)).as(path).isEqualTo(403);
                assertThat(post(readOnly, path, "Sec-Fetch-Site", "same-origin"))
                        .as(path)
                        .isEqualTo(403);
            }
            assertThat(post(readOnly, "/statehouse.v1.AgentService/Query", "Origin", own))
                    .isEqualTo(200);
            assertThat(post(readOnly, "/statehouse.v1.SignInService/StartSignIn", "Origin", own))
                    .as("sign-in calls are admitted")
                    .isEqualTo(400);
            assertThat(post(readOnly, "/statehouse.v1.SignInService/Other", "Origin", own))
                    .as("an unknown path is not")
                    .isIn(403, 404);
            assertThat(post(readOnly, EXECUTE, "User-Agent", "a program")).isEqualTo(200);
        }
    }

    private static int post(TestNode target, String path, String header, String value) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + target.httpPort() + path))
                .header("Content-Type", "application/json")
                .header(header, value)
                .POST(HttpRequest.BodyPublishers.ofString("{\"method\":\"approval.list\"}"));
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static IdempotencyLevel levelOf(String service, String call) throws Exception {
        var descriptor = (ServiceDescriptor) Class.forName("io.statehouse.proto.v1." + service + "Grpc")
                .getMethod("getServiceDescriptor")
                .invoke(null);
        MethodDescriptor<?, ?> method = descriptor.getMethods().stream()
                .filter(one -> call.equals(one.getBareMethodName()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no " + service + "/" + call));
        return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor()))
                .getMethodDescriptor()
                .getOptions()
                .getIdempotencyLevel();
    }

    @Test
    void aBrowserWithoutAPathIsShownTheWayAndCallsStayCalls() throws Exception {
        HttpResponse<String> lost = get(node, "/", "Accept", "text/html,*/*");
        assertThat(lost.body()).contains("/app.js");
        assertThat(lost.uri().getPath()).isEqualTo("/ui/");
        assertThat(get(node, "/").statusCode()).as("a program").isEqualTo(405);

        var call = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/ui/"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"list_sessions\"}"))
                .build();
        assertThat(HTTP.send(call, HttpResponse.BodyHandlers.ofString()).body()).contains("\"result\":[]");
    }

    @Test
    void aNameThatAnotherSiteLeadsHereIsNotServed() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            socket.getOutputStream()
                    .write("GET /ui/ HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 403")
                    .contains("http.hosts");
        }
    }

    @Test
    void withoutTheSettingThereIsNone() throws Exception {
        try (var bare = TestNode.start(Map.of(Setting.HTTP_DASHBOARD, "false"))) {
            assertThat(get(bare, "/ui/").statusCode()).isEqualTo(405);
            assertThat(get(bare, "/", "Accept", "text/html").statusCode()).isEqualTo(405);
        }
    }

    @Test
    void linksAndRedirectsAreRelative() throws Exception {
        assertThat(get(node, "/ui/").body()).doesNotContain("=\"/");
        assertThat(read("api.js")).doesNotContain("\"/statehouse");
        for (var redirect : Map.of("/ui", "ui/", "/ui/cluster/", "../").entrySet()) {
            assertThat(get(node, redirect.getKey())
                            .previousResponse()
                            .orElseThrow()
                            .headers()
                            .firstValue("Location"))
                    .contains(redirect.getValue());
        }
    }

    @Test
    void largeSignOnHeadersAreAccepted() throws Exception {
        String[] headers = {"Cookie", "s=" + "c".repeat(16_000), "X-Forwarded-Access-Token", "t".repeat(16_000)};

        assertThat(get(node, "/ui/", headers).statusCode()).isEqualTo(200);
    }
}
