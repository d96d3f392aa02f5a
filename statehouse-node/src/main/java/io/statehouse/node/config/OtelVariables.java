package io.statehouse.node.config;

import io.statehouse.node.config.SpanTarget.Sampling;
import io.statehouse.proto.text.Quotes;
import io.statehouse.proto.tls.Pem;
import io.statehouse.proto.tls.PemException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The standard {@code OTEL_} environment variables for trace export.
 *
 * <p>As the OpenTelemetry specification requires, an invalid value is ignored with a warning: these variables are often set for
 * every process of a machine, and must not keep a node from starting. Warnings omit the value, which may be a secret.
 */
final class OtelVariables {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);
    private static final Pattern HEADER = Pattern.compile("[\\w!#$%&'*+.^`|~-]+:[ -~]*");

    private final Map<String, String> environment;
    private final List<String> warnings = new ArrayList<>();
    private final @Nullable URI endpoint;
    private final Sampling sampling;
    private final Map<String, String> resource;
    private final SpanTarget.Delivery delivery;

    OtelVariables(Map<String, String> environment) {
        this.environment = environment;
        endpoint = isEnabled() ? readEndpoint() : null;
        sampling = read("OTEL_TRACES_SAMPLER", "a built-in sampler", this::sampler, new Sampling(1, true));
        resource =
                new LinkedHashMap<>(read("OTEL_RESOURCE_ATTRIBUTES", "name=value,...", OtelVariables::pairs, Map.of()));
        if (!text("OTEL_SERVICE_NAME").isEmpty()) {
            resource.put("service.name", text("OTEL_SERVICE_NAME"));
        }
        delivery = readDelivery();
    }

    /** Returns the URL for traces, or null if the variables do not turn export on. */
    @Nullable
    URI endpoint() {
        return endpoint;
    }

    Sampling sampling() {
        return sampling;
    }

    Map<String, String> resource() {
        return resource;
    }

    SpanTarget.Delivery delivery() {
        return delivery;
    }

    List<String> warnings() {
        return warnings;
    }

    private boolean isEnabled() {
        String exporters = text("OTEL_TRACES_EXPORTER").toLowerCase(Locale.ROOT);
        if (text("OTEL_SDK_DISABLED").equalsIgnoreCase("true") || exporters.equals("none")) {
            return false;
        }
        if (!exporters.isEmpty() && !exporters.contains("otlp")) {
            warnings.add("OTEL_TRACES_EXPORTER does not include otlp, the only supported exporter");
            return false;
        }
        if (text(exporter("PROTOCOL")).equalsIgnoreCase("grpc")) {
            warnings.add(
                    exporter("PROTOCOL") + " is grpc, so the OTEL_ endpoint is not used; spans are exported only as"
                            + " http/protobuf, usually to port 4318");
            return false;
        }
        return true;
    }

    /** The variable for traces is a complete URL; the general one is a base URL. */
    private @Nullable URI readEndpoint() {
        String name = exporter("ENDPOINT");
        String url = text(name);
        if (url.isEmpty()) {
            return null;
        }
        URI parsed = SpanTarget.httpUrl(name.contains("_TRACES_") ? url : url.replaceFirst("/$", "") + SpanTarget.PATH);
        if (parsed == null) {
            ignore(name, "a URL such as http://collector:4318");
        }
        return parsed;
    }

    private Sampling sampler(String name) {
        String kind = name.toLowerCase(Locale.ROOT);
        double ratio = switch (kind.replaceFirst("^parentbased_", "")) {
            case "always_on" -> 1;
            case "always_off" -> 0;
            case "traceidratio" -> read("OTEL_TRACES_SAMPLER_ARG", "a number from 0 to 1", OtelVariables::ratio, 1.0);
            default -> throw new IllegalArgumentException();
        };
        return new Sampling(ratio, kind.startsWith("parentbased_"));
    }

    private SpanTarget.Delivery readDelivery() {
        String authorities = "";
        String certificate = "";
        String key = "";
        try {
            if (!text(exporter("CERTIFICATE")).isEmpty()) {
                authorities = Pem.text(Pem.certificates(file("CERTIFICATE")));
            }
            if (!text(exporter("CLIENT_CERTIFICATE")).isEmpty()) {
                Pem.Identity identity = Pem.identity(file("CLIENT_CERTIFICATE"), file("CLIENT_KEY"));
                certificate = Pem.text(identity.chain());
                key = identity.keyText();
            }
        } catch (PemException | IllegalArgumentException e) {
            warnings.add("a TLS file named by an OTEL_EXPORTER_OTLP_ variable is ignored: " + e.getMessage());
        }
        return new SpanTarget.Delivery(
                read(exporter("HEADERS"), "name=value,...", OtelVariables::headers, Map.of()),
                read(exporter("TIMEOUT"), "a positive number of milliseconds", OtelVariables::millis, TIMEOUT_DEFAULT),
                text(exporter("COMPRESSION")).equalsIgnoreCase("gzip"),
                authorities,
                certificate,
                key);
    }

    private Path file(String option) {
        return Path.of(text(exporter(option)));
    }

    /** Returns the name of the variable for an exporter option; the one for traces overrides the general one. */
    private String exporter(String option) {
        String forTraces = "OTEL_EXPORTER_OTLP_TRACES_" + option;
        return text(forTraces).isEmpty() ? "OTEL_EXPORTER_OTLP_" + option : forTraces;
    }

    private <T> T read(String name, String expected, Function<String, T> parser, T fallback) {
        try {
            return text(name).isEmpty() ? fallback : parser.apply(text(name));
        } catch (IllegalArgumentException e) {
            ignore(name, expected);
            return fallback;
        }
    }

    private void ignore(String name, String expected) {
        warnings.add("environment variable " + name + " is ignored; it must be " + expected);
    }

    private String text(String name) {
        return Quotes.without(environment.getOrDefault(name, ""));
    }

    private static Map<String, String> headers(String text) {
        Map<String, String> headers = pairs(text);
        headers.forEach(
                (name, value) -> require(HEADER.matcher(name + ":" + value).matches()));
        return headers;
    }

    /** Values are percent-encoded. A plus sign is literal, as in base64 credentials. */
    private static Map<String, String> pairs(String text) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : text.split(",", -1)) {
            if (!pair.isBlank()) {
                int equals = pair.indexOf('=');
                require(equals > 0);
                String value = pair.substring(equals + 1).strip().replace("+", "%2B");
                pairs.put(pair.substring(0, equals).strip(), URLDecoder.decode(value, StandardCharsets.UTF_8));
            }
        }
        return pairs;
    }

    private static double ratio(String text) {
        double ratio = Double.parseDouble(text);
        require(ratio >= 0 && ratio <= 1);
        return ratio;
    }

    private static Duration millis(String text) {
        int millis = Integer.parseInt(text);
        require(millis > 0);
        return Duration.ofMillis(millis);
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException();
        }
    }
}
