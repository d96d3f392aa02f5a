package io.statehouse.cli.notify;

import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.agent.LimitContract;
import io.statehouse.proto.agent.LimitContract.GetLimitUsage;
import io.statehouse.proto.agent.LimitContract.LimitInfo;
import io.statehouse.proto.agent.LimitContract.LimitSum;
import io.statehouse.proto.agent.LimitContract.LimitUsage;
import io.statehouse.proto.agent.LimitContract.ListLimits;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the sums that are {@code limit.low} or {@code limit.exhausted}. Their summaries are stored, so they name no user. */
record LimitAlerts(StatehouseClient client) {
    private static final long LOW_PERCENT = 80;
    private static final long PAGE = 1_000;

    /** Returns the alerts that hold now. An alert keeps its id until the period or the maximum changes. */
    List<Notification> current() {
        List<Notification> alerts = new ArrayList<>();
        for (LimitInfo limit : limits()) {
            String after = null;
            while (limit.max() != null) {
                LimitUsage usage =
                        read(LimitContract.USAGE, new GetLimitUsage(limit.name(), null, LOW_PERCENT, PAGE, after));
                usage.sums().forEach(sum -> alerts.add(alert(limit, usage.period(), sum)));
                after = usage.next();
                if (after == null) {
                    break;
                }
            }
        }
        return alerts;
    }

    private List<LimitInfo> limits() {
        try {
            return read(LimitContract.LIST, new ListLimits()).limits();
        } catch (Refused e) {
            if (e.code() != RefusalCode.INVALID_REQUEST) {
                throw e;
            }
            // An earlier release has no limits.
            return List.of();
        }
    }

    private <P extends Record, R> R read(AgentMethod<P, R> method, P params) {
        return AgentJson.result(
                method,
                client.agentLayer()
                        .query(method.name(), AgentJson.params(params))
                        .text());
    }

    private Notification alert(LimitInfo limit, String period, LimitSum sum) {
        String max = Objects.requireNonNull(limit.max());
        boolean isExhausted = new BigDecimal(sum.used()).compareTo(new BigDecimal(max)) >= 0;
        NotificationType type = isExhausted ? NotificationType.LIMIT_EXHAUSTED : NotificationType.LIMIT_LOW;
        String namespace = client.options().namespace();
        Map<String, String> group = new LinkedHashMap<>(Objects.requireNonNullElse(sum.group(), Map.of()));
        group.replaceAll((name, value) -> Fields.shortened(value));
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("limit", limit.name());
        data.put("per", limit.per().word());
        data.put("period", period);
        data.put("group", group);
        data.put("max", max);
        data.put("used", sum.used());
        return new Notification(
                Notification.idOf(namespace, type.text(), sum.id(), max),
                type,
                Instant.now(),
                "Limit " + limit.name() + " is " + (isExhausted ? "exhausted" : "low") + ": " + sum.used() + " of "
                        + max + " per " + limit.per().word() + " is used.",
                "limits?ns=" + Notification.encode(namespace),
                data);
    }
}
