package io.statehouse.cluster.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.client.Json;
import io.statehouse.cluster.Certificates;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.ProjectRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nginx configuration of docs/operations.md in front of a cluster. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProxyCase {
    private Path directory;
    private Certificates certificates;
    private ProcessCluster cluster;
    private Nginx nginx;
    private int tlsPort;
    private int plainPort;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        certificates = Certificates.in(directory).node("proxy");
        cluster = ProcessCluster.start("proxy");
        tlsPort = Ports.freeRun(2);
        plainPort = tlsPort + 1;
        nginx = new Nginx(directory, configuration());
    }

    /** The browser gets a plaintext port, because it does not trust the test's CA. */
    private String configuration() throws Exception {
        var node = cluster.nodes().getFirst();
        return Files.readString(ProjectRoot.find().resolve("docs/operations.md"))
                .replaceFirst("(?s).*```nginx\n(.*?)```.*", "$1")
                .replace("listen 443", "listen 127.0.0.1:" + plainPort + "; listen 127.0.0.1:" + tlsPort)
                .replace("/etc/nginx/", directory + "/")
                .replace("127.0.0.1:50051", node.api())
                .replace("127.0.0.1:3030", "127.0.0.1:" + node.httpPort());
    }

    @AfterAll
    void stop() {
        if (nginx != null) {
            nginx.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void dashboardWorksUnderAPathPrefixWithLargeCookies() throws Exception {
        assumeTrue(Browser.obstacle().isEmpty(), Browser.obstacle());
        try (var client = cluster.client();
                var browser = new Browser(Files.createDirectory(directory.resolve("browser")))) {
            client.withTimeout(Browser.TIMEOUT).put("proxied-agent", "k", Json.of(1));
            browser.open("http://127.0.0.1:" + plainPort + "/statehouse/ui");
            browser.click("nav summary", "Data");
            browser.click("nav a", "Keys");
            browser.await("proxied-agent");
            browser.eval("[1, 2, 3, 4, 5].map(n => document.cookie = `sso${n}=${'c'.repeat(4000)}; path=/`).length");

            browser.eval("document.querySelector('a[href*=\"/cluster\"]').click()");

            browser.await("3 of 3 members responding");
            assertThat(browser.eval("location.pathname")).isEqualTo("/statehouse/ui/cluster");
        }
    }

    @Test
    void doctorDoesNotAdviseReplacingMembersThatItCannotReach() throws Exception {
        Process doctor = Distribution.assemble()
                .command(
                        "statehousectl",
                        "doctor",
                        "--timeout",
                        "1m",
                        "--address",
                        "https://localhost:" + tlsPort,
                        "--tls-ca",
                        certificates.authority().toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(doctor.getInputStream().readAllBytes(), UTF_8);

        assertThat(output).contains("a proxy or firewall").doesNotContain("CRITICAL", "cluster replace");
        assertThat(doctor.waitFor()).as(output).isEqualTo(2);
    }
}
