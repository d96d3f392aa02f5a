package io.statehouse.client.runs;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Reads the active OpenTelemetry trace by reflection, so that the client does not depend on OpenTelemetry. */
record ActiveTrace(Method currentSpan, Method spanContext, Method traceId) {
    private static final String INVALID_ID = "0".repeat(32);
    private static final @Nullable ActiveTrace API = load(ActiveTrace.class.getClassLoader());

    /** Returns the ID of the calling thread's trace, or null if it has none. */
    static @Nullable String id() {
        return API == null ? null : API.read();
    }

    /** Returns null if the OpenTelemetry API is absent. */
    static @Nullable ActiveTrace load(ClassLoader loader) {
        try {
            Class<?> span = Class.forName("io.opentelemetry.api.trace.Span", false, loader);
            Method context = span.getMethod("getSpanContext");
            return new ActiveTrace(
                    span.getMethod("current"), context, context.getReturnType().getMethod("getTraceId"));
        } catch (ReflectiveOperationException | LinkageError absent) {
            return null;
        }
    }

    private @Nullable String read() {
        try {
            String id = (String) traceId.invoke(spanContext.invoke(currentSpan.invoke(null)));
            return INVALID_ID.equals(id) ? null : id;
        } catch (ReflectiveOperationException broken) {
            // A faulty tracer must not stop the run.
            return null;
        }
    }
}
