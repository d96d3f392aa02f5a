package io.statehouse.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.statehouse.node.config.SpanTarget.Sampling;
import io.statehouse.node.tracing.SpanExport;
import io.statehouse.node.tracing.Tracing;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtelVariablesTest {
    private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private static final String BASE = "http://127.0.0.1:1/otlp/";

    private record Export(String authorization, String body) {}

    private static SpanTarget target(Map<Setting, String> flags, Map<String, String> environment) {
        return Objects.requireNonNull(SpanTarget.from(Settings.resolve(flags, environment, null)));
    }

    @Test
    void spansArriveWithHeadersResourceAndStandardAttributes() throws Exception {
        var received = new CompletableFuture<Export>();
        var collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            String body = new String(new GZIPInputStream(exchange.getRequestBody()).readAllBytes(), ISO_8859_1);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
            received.complete(new Export(exchange.getRequestHeaders().getFirst("Authorization"), body));
        });
        collector.start();
        SpanTarget target = target(
                Map.of(),
                Map.of(
                        ENDPOINT,
                        "http://127.0.0.1:" + collector.getAddress().getPort(),
                        "OTEL_EXPORTER_OTLP_HEADERS",
                        "x-team=a, Authorization=Basic%20a+b==",
                        "OTEL_EXPORTER_OTLP_COMPRESSION",
                        "gzip",
                        "OTEL_EXPORTER_OTLP_TIMEOUT",
                        "60000",
                        "OTEL_SERVICE_NAME",
                        "agent-state",
                        "OTEL_RESOURCE_ATTRIBUTES",
                        "service.name=overridden,deployment.environment=staging"));
        try (var tracing = new Tracing(new Random(1), SpanExport.to(target, "n1", "1"))) {
            tracing.begin("statehouse.v1.StatehouseService/Commit", null).end("ABORTED");
            Export export = received.get(60, TimeUnit.SECONDS);

            assertThat(export.authorization()).isEqualTo("Basic a+b==");
            // In protobuf, a string value follows its key after two tags and two lengths.
            assertThat(export.body())
                    .containsPattern("(?s)service\\.name.{4}agent-state")
                    .containsPattern("(?s)deployment\\.environment.{4}staging")
                    .containsPattern("(?s)rpc\\.service.{4}statehouse\\.v1\\.StatehouseService[^/]")
                    .containsPattern("(?s)rpc\\.method.{4}Commit")
                    .containsPattern("(?s)rpc\\.grpc\\.status_code.{3}\\x0a");
            assertThat(target.toString()).doesNotContain("a+b");
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void settingsOverrideTraceVariablesWhichOverrideGeneralOnes() {
        var both = Map.of(
                ENDPOINT,
                BASE,
                "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT",
                "http://127.0.0.1:2/in",
                "OTEL_TRACES_SAMPLER",
                "always_off");
        var own = target(Map.of(Setting.OTEL_ENDPOINT, "http://127.0.0.1:3", Setting.OTEL_SAMPLE_PERCENT, "50"), both);

        assertThat(target(Map.of(), Map.of(ENDPOINT, BASE)).endpoint()).hasToString(BASE + "v1/traces");
        assertThat(target(Map.of(), both).endpoint()).hasToString("http://127.0.0.1:2/in");
        assertThat(own.endpoint()).hasToString("http://127.0.0.1:3/v1/traces");
        assertThat(own.sampling()).isEqualTo(new Sampling(0.5, true));
    }

    @ParameterizedTest
    @CsvSource({
        "always_on,1,false",
        "parentbased_always_off,0,true",
        "traceidratio,0.001,false",
        "parentbased_traceidratio,0.001,true"
    })
    void samplers(String name, double ratio, boolean followsParent) {
        var variables = Map.of(ENDPOINT, BASE, "OTEL_TRACES_SAMPLER", name, "OTEL_TRACES_SAMPLER_ARG", "0.001");

        assertThat(target(Map.of(), variables).sampling()).isEqualTo(new Sampling(ratio, followsParent));
    }

    @ParameterizedTest
    @CsvSource({
        "OTEL_SDK_DISABLED,true,0",
        "OTEL_TRACES_EXPORTER,none,0",
        "OTEL_TRACES_EXPORTER,zipkin,1",
        "OTEL_EXPORTER_OTLP_PROTOCOL,grpc,1",
        "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT,nowhere,1"
    })
    void exportIsOff(String name, String value, int warnings) {
        var settings = Settings.resolve(Map.of(), Map.of(ENDPOINT, BASE, name, value), null);

        assertThat(SpanTarget.from(settings)).isNull();
        assertThat(settings.warnings()).hasSize(warnings).allMatch(warning -> warning.contains(name));
    }

    @Test
    void invalidHeadersAreIgnoredWithoutBeingLogged() {
        var settings =
                Settings.resolve(Map.of(), Map.of(ENDPOINT, BASE, "OTEL_EXPORTER_OTLP_HEADERS", "Bearer s3cret"), null);

        assertThat(SpanTarget.from(settings)).isNotNull();
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .contains("OTEL_EXPORTER_OTLP_HEADERS")
                .doesNotContain("s3cret");
    }
}
