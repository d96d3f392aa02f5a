package io.statehouse.node.config;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of span export. The node's {@code otel.*} settings override the standard {@code OTEL_} variables.
 *
 * @param endpoint the collector's URL for traces, for OTLP over HTTP
 * @param resource attributes that extend or override those of the node
 */
public record SpanTarget(URI endpoint, Sampling sampling, Map<String, String> resource, Delivery delivery) {
    static final String PATH = "/v1/traces";

    private static final int PERCENT_MAX = 100;
    private static final Pattern WITHOUT_PATH = Pattern.compile("^(https?://[^/?#]+)/?$");

    /**
     * Selects the traces to export.
     *
     * @param ratio the share of traces, from 0 to 1
     * @param followsParent whether a caller's sampling decision overrides the ratio
     */
    public record Sampling(double ratio, boolean followsParent) {}

    /** Options of the requests to the collector. The last three are PEM text, empty if not configured. */
    public record Delivery(
            Map<String, String> headers,
            Duration timeout,
            boolean isGzipped,
            String authorities,
            String certificate,
            String key) {
        /** Omits header values and the key, which are secrets. */
        @Override
        public String toString() {
            return "Delivery[headers=" + headers.keySet() + ", timeout=" + timeout + ", isGzipped=" + isGzipped + "]";
        }
    }

    /** Returns null if spans are not exported. */
    static @Nullable SpanTarget from(Settings settings) {
        OtelVariables variables = settings.otel();
        Sampling sampling = settings.isDefault(Setting.OTEL_SAMPLE_PERCENT)
                ? variables.sampling()
                : new Sampling(
                        (double) settings.number(Setting.OTEL_SAMPLE_PERCENT, 0, PERCENT_MAX) / PERCENT_MAX, true);
        URI endpoint = settings.isDefault(Setting.OTEL_ENDPOINT) ? variables.endpoint() : configuredEndpoint(settings);
        return endpoint == null
                ? null
                : new SpanTarget(endpoint, sampling, Map.copyOf(variables.resource()), variables.delivery());
    }

    private static @Nullable URI configuredEndpoint(Settings settings) {
        String text = WITHOUT_PATH.matcher(settings.text(Setting.OTEL_ENDPOINT)).replaceFirst("$1" + PATH);
        URI endpoint = httpUrl(text);
        if (endpoint == null && !text.isEmpty()) {
            throw new ConfigException(settings.name(Setting.OTEL_ENDPOINT)
                    + " is not a URL such as http://collector:4318/v1/traces: " + text);
        }
        return endpoint;
    }

    /** Returns null unless the text is an HTTP or HTTPS URL. */
    static @Nullable URI httpUrl(String text) {
        try {
            URI url = URI.create(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            return isHttp && url.getHost() != null ? url : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
