package io.statehouse.node.tracing;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.SpanTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exports a span for each call to an OpenTelemetry collector in the background. Spans are dropped if the collector
 * cannot keep up, so calls never wait for it.
 */
public final class SpanExport implements AutoCloseable {
    private static final int QUEUED_MAX = 2_048;
    private static final int BATCH_MAX = 512;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long CLOSE_SECONDS_MAX = 5;

    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("rpc.system");
    private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("rpc.service");
    private static final AttributeKey<String> METHOD = AttributeKey.stringKey("rpc.method");
    private static final AttributeKey<Long> STATUS_CODE = AttributeKey.longKey("rpc.grpc.status_code");

    /** Not a standard attribute; kept for existing queries. */
    private static final AttributeKey<String> STATUS = AttributeKey.stringKey("rpc.grpc.status");

    /** The names of the gRPC status codes, indexed by number. */
    private static final List<String> CODES = List.of(
            "OK",
            "CANCELLED",
            "UNKNOWN",
            "INVALID_ARGUMENT",
            "DEADLINE_EXCEEDED",
            "NOT_FOUND",
            "ALREADY_EXISTS",
            "PERMISSION_DENIED",
            "RESOURCE_EXHAUSTED",
            "FAILED_PRECONDITION",
            "ABORTED",
            "OUT_OF_RANGE",
            "UNIMPLEMENTED",
            "INTERNAL",
            "UNAVAILABLE",
            "DATA_LOSS",
            "UNAUTHENTICATED");

    /** The codes that the semantic conventions count as errors of a server span. */
    private static final Set<String> FAULTS =
            Set.of("UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS");

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    private SpanExport(SdkTracerProvider provider) {
        this.provider = provider;
        this.tracer = provider.get("io.statehouse");
    }

    /** Starts exporting to the target. OpenTelemetry is loaded only by this call. */
    public static SpanExport to(SpanTarget target, String node, String version) {
        var resource = Resource.builder()
                .put("service.name", "statehouse")
                .put("service.instance.id", node)
                .put("service.version", version);
        target.resource().forEach(resource::put);
        Sampler byRatio = Sampler.traceIdRatioBased(target.sampling().ratio());
        return new SpanExport(SdkTracerProvider.builder()
                .setResource(resource.build())
                .setSampler(target.sampling().followsParent() ? Sampler.parentBased(byRatio) : byRatio)
                .addSpanProcessor(BatchSpanProcessor.builder(exporter(target))
                        .setMaxQueueSize(QUEUED_MAX)
                        .setMaxExportBatchSize(BATCH_MAX)
                        .setScheduleDelay(INTERVAL)
                        .setExporterTimeout(target.delivery().timeout())
                        .build())
                .build());
    }

    private static OtlpHttpSpanExporter exporter(SpanTarget target) {
        SpanTarget.Delivery delivery = target.delivery();
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(target.endpoint().toString())
                .setTimeout(delivery.timeout())
                .setCompression(delivery.isGzipped() ? "gzip" : "none");
        delivery.headers().forEach(exporter::addHeader);
        if (!delivery.authorities().isEmpty()) {
            exporter.setTrustedCertificates(ascii(delivery.authorities()));
        }
        if (!delivery.certificate().isEmpty()) {
            exporter.setClientTls(ascii(delivery.key()), ascii(delivery.certificate()));
        }
        return exporter.build();
    }

    private static byte[] ascii(String pem) {
        return pem.getBytes(StandardCharsets.US_ASCII);
    }

    Span begin(String rpc, @Nullable Trace caller) {
        int slash = rpc.lastIndexOf('/');
        var span = tracer.spanBuilder(rpc)
                .setSpanKind(SpanKind.SERVER)
                .setAttribute(SYSTEM, "grpc")
                .setAttribute(SERVICE, rpc.substring(0, Math.max(0, slash)))
                .setAttribute(METHOD, rpc.substring(slash + 1));
        return caller == null
                ? span.setNoParent().startSpan()
                : span.setParent(Context.root().with(Span.wrap(remote(caller)))).startSpan();
    }

    private static SpanContext remote(Trace caller) {
        return SpanContext.createFromRemoteParent(
                caller.id(),
                caller.spanId(),
                caller.isSampled() ? TraceFlags.getSampled() : TraceFlags.getDefault(),
                TraceState.getDefault());
    }

    static Trace trace(Span span) {
        SpanContext context = span.getSpanContext();
        int half = context.getTraceId().length() / 2;
        return new Trace(
                HexFormat.fromHexDigitsToLong(context.getTraceId(), 0, half),
                HexFormat.fromHexDigitsToLong(
                        context.getTraceId(), half, context.getTraceId().length()),
                HexFormat.fromHexDigitsToLong(context.getSpanId()),
                context.isSampled());
    }

    static void end(Span span, String status) {
        span.setAttribute(STATUS, status);
        span.setAttribute(STATUS_CODE, CODES.indexOf(status));
        if (FAULTS.contains(status)) {
            span.setStatus(StatusCode.ERROR);
        }
        span.end();
    }

    /** Flushes queued spans, waiting a few seconds at most. */
    @Override
    public void close() {
        provider.shutdown().join(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
