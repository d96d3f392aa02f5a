package io.statehouse.cluster.cases;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The starter's example, built outside the checkout and taken through a repeat, an approval and a crash. */
@Tag("cluster")
class PayablesExampleCase {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Process> applications = new ArrayList<>();
    private String url = "";

    @AfterEach
    void stop() throws InterruptedException {
        for (Process application : applications) {
            application.destroyForcibly().waitFor();
        }
    }

    @Test
    void eachInvoiceIsPaidOnce() throws Exception {
        OutsideProject.copy("spring-boot-starter", folder).maven(Map.of(), "package");
        start();

        assertThat(pay("A", 5)).isEqualTo(pay("A", 5)).containsEntry("invoice", "A");
        assertThat(pay("B", 900)).containsEntry("call", "pending");
        var request = (Map<?, ?>) ((List<?>) requireNonNull(send(HttpRequest.newBuilder(URI.create(url + "overview")))
                        .get("pending")))
                .getFirst();
        post(
                "decisions",
                Map.of(
                        "id",
                        String.valueOf(request.get("id")),
                        "digest",
                        String.valueOf(request.get("digest")),
                        "approve",
                        true));
        await().atMost(DEADLINE).until(() -> transfers().contains("900 B"));
        assertThat(pay("B", 900)).containsEntry("invoice", "B");
        assertThatThrownBy(() -> pay("CRASH-1", 7)).isInstanceOf(IOException.class);
        applications.getLast().waitFor();
        start();

        assertThat(pay("CRASH-1", 7)).containsEntry("invoice", "CRASH-1");
        assertThat(transfers()).containsExactly("5 A", "900 B", "7 CRASH-1");
    }

    private void start() throws IOException {
        Path log = Files.createTempFile(folder, "payables", ".log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var builder =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-jar", "target/payables-1.jar", "--server.port=0");
        builder.environment().remove("STATEHOUSE_ADDRESS");
        applications.add(builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        var port = await().atMost(DEADLINE)
                .until(() -> PORT.matcher(Files.readString(log)).results().findFirst(), Optional::isPresent);
        url = "http://127.0.0.1:" + port.orElseThrow().group(1) + "/";
    }

    private List<String> transfers() throws IOException {
        return Files.readAllLines(folder.resolve("bank.txt"));
    }

    private Map<String, @Nullable Object> pay(String invoice, int amount) throws IOException, InterruptedException {
        return post("payments", Map.of("invoice", invoice, "amount", amount));
    }

    private Map<String, @Nullable Object> post(String path, Map<String, Object> body)
            throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(Json.of(body).text())));
    }

    private Map<String, @Nullable Object> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return Json.parse(http.send(request.timeout(DEADLINE).build(), HttpResponse.BodyHandlers.ofString())
                        .body())
                .toMap();
    }
}
