package io.statehouse.spring;

import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.RunInfo;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values of a {@link CallerContext}, as a call's labels store them. */
record CallerLabels(@Nullable String tenant, @Nullable String user) {
    private static final String TENANT = "caller_tenant";
    private static final String USER = "caller";

    static CallerLabels of(RunInfo run) {
        return new CallerLabels(run.labels().get(TENANT), run.labels().get(USER));
    }

    /** @throws GuardException if the thread's run has other values, as when a worker has continued it without them */
    static CallerLabels ofThread(@Nullable CallerContext context, String function) {
        if (context == null) {
            return new CallerLabels(null, null);
        }
        var own = new CallerLabels(context.tenant(), context.user());
        CallerLabels started = RunInfo.current().map(CallerLabels::of).orElse(own);
        if (!own.equals(started)) {
            throw new GuardException(
                    function + " was not run: its thread has " + own.toMap()
                            + ", but its run has the labels " + started.toMap()
                            + "; start the run with its caller's labels, and restore the thread from them in ChatWorker.onRequest");
        }
        return own;
    }

    Map<String, String> toMap() {
        Map<String, String> labels = new HashMap<>();
        if (tenant != null) {
            labels.put(TENANT, tenant);
        }
        if (user != null) {
            labels.put(USER, user);
        }
        return labels;
    }

    /** Returns a business key among those of the tenant. The encoded name has no slash, so no key reaches another tenant's. */
    String scoped(String key) {
        return tenant == null || key.isEmpty()
                ? key
                : "tenant=" + URLEncoder.encode(tenant, StandardCharsets.UTF_8) + "/" + key;
    }
}
