package io.statehouse.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.NodeMain;
import io.statehouse.node.archive.MockServer.Request;
import io.statehouse.node.archive.MockServer.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code restore --list} with proxy and credential variables. Every address that it is given belongs to a mock on loopback. */
@Tag("cluster")
class ArchiveEnvironmentTest {
    private static final Response EMPTY_BUCKET = Response.ok("<ListBucketResult></ListBucketResult>");

    /** The SDK names a cached token by the SHA-1 of the session's name, which is {@code corp}. */
    private static final String TOKEN_FILE = ".aws/sso/cache/ee0bfd2552fbd840c02cc48b6e823320543c450f.json";

    @TempDir
    Path home;

    private final Map<String, String> environment = new HashMap<>();

    @Test
    void httpsProxyGetsATunnelRequestWithItsPassword() throws Exception {
        try (var s3 = new MockServer(request -> EMPTY_BUCKET);
                var proxy = new MockServer(
                        request -> request.header("Proxy-Authorization").isEmpty()
                                ? new Response(407, "", Map.of("Proxy-Authenticate", "Basic realm=\"mock\""))
                                : new Response(403, "", Map.of()))) {
            useKeys();
            environment.put("HTTPS_PROXY", "http://ada:hunter2@" + proxy.address());

            String output = list("https://" + s3.address());

            assertThat(output)
                    .contains("through the proxy " + proxy.address(), "403")
                    .doesNotContain("hunter2");
            assertThat(proxy.requests).anySatisfy(request -> {
                assertThat(request.method() + " " + request.target()).isEqualTo("CONNECT " + s3.address());
                assertThat(request.header("Proxy-Authorization")).isEqualTo("Basic YWRhOmh1bnRlcjI=");
            });
        }
    }

    @Test
    void ssoProfileGetsItsCredentialsThroughTheProxyWhileTheBucketIsExempt() throws Exception {
        String credentials = """
                {"roleCredentials": {"accessKeyId": "FROMSSO", "secretAccessKey": "s", "sessionToken": "t",
                 "expiration": 4102444800000}}""";
        try (var s3 = new MockServer(request -> EMPTY_BUCKET);
                var sso = new MockServer(request -> Response.error(403, "NotThroughTheProxy"));
                var proxy = new MockServer(request -> Response.ok(credentials))) {
            useSsoProfile(sso);
            Files.createDirectories(home.resolve(".aws/sso/cache"));
            Files.writeString(home.resolve(TOKEN_FILE), """
                    {"accessToken": "token", "expiresAt": "2100-01-01T00:00:00Z"}""");
            environment.put("http_proxy", proxy.address());
            environment.put("NO_PROXY", ".corp.test, " + s3.address());

            assertThat(list(s3.url().toString())).contains("holds no archive");

            assertThat(proxy.requests)
                    .extracting(Request::target)
                    .singleElement()
                    .asString()
                    .startsWith(sso.url() + "/federation/credentials");
            assertThat(s3.requests.getFirst().header("Authorization")).contains("Credential=FROMSSO/");
        }
    }

    @Test
    void eachSourceOfCredentialsSaysWhyItFailed() throws Exception {
        try (var mock = new MockServer(request -> EMPTY_BUCKET)) {
            useSsoProfile(mock);
            environment.put("AWS_ACCESS_KEY_ID", "key");

            assertThat(list(mock.url().toString()))
                    .contains("no credentials (environment: ", "AWS_SECRET_ACCESS_KEY")
                    .contains("profile work: ", "instance role: ", "run aws sso login");
            assertThat(mock.requests).isEmpty();
        }
    }

    private void useKeys() {
        environment.put("AWS_ACCESS_KEY_ID", "key");
        environment.put("AWS_SECRET_ACCESS_KEY", "secret");
    }

    private void useSsoProfile(MockServer sso) throws IOException {
        Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), """
                [profile work]
                sso_session = corp
                sso_account_id = 111122223333
                sso_role_name = Backup
                [sso-session corp]
                sso_region = us-east-1
                sso_start_url = URL
                """.replace(
                        "URL", sso.url().toString()));
        environment.put("AWS_PROFILE", "work");
        environment.put("AWS_ENDPOINT_URL", sso.url().toString());
    }

    private String list(String endpoint) throws IOException, InterruptedException {
        Path output = home.resolve("output");
        var command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Duser.home=" + home,
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        "restore",
                        "s3://acme/prod",
                        "--list",
                        "--archive-s3-endpoint=" + endpoint,
                        "--archive-s3-region=us-east-1")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().clear();
        command.environment().putAll(environment);
        command.environment().put("HOME", home.toString());
        command.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        Process process = command.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
