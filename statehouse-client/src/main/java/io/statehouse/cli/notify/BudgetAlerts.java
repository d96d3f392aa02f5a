package io.statehouse.cli.notify;

import io.statehouse.cli.output.JsonText;
import io.statehouse.client.StatehouseClient;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds budgets that are {@code budget.low} or {@code budget.exhausted}. A budget starts refusing reservations before it is fully
 * spent, and refusals are not committed, so the early warning is the only sign of some of them.
 */
record BudgetAlerts(StatehouseClient client) {
    private static final BigDecimal LOW_SHARE = new BigDecimal("0.8");
    private static final int PAGE = 1_000;

    /** Returns the alerts that hold now. An alert keeps its id until the budget's period or limit changes. */
    List<Notification> current() {
        List<Notification> alerts = new ArrayList<>();
        String after = "";
        do {
            String page = client.agentLayer()
                    .query("budget.list", Map.of("limit", PAGE, "after", after))
                    .text();
            for (String budget : JsonText.elements(JsonText.field(page, "budgets"))) {
                for (JsonText.Field limit : JsonText.fields(JsonText.field(budget, "limits"))) {
                    alert(budget, limit.name(), new BigDecimal(limit.json())).ifPresent(alerts::add);
                }
            }
            after = JsonText.text(page, "next");
        } while (!after.isEmpty());
        return alerts;
    }

    private Optional<Notification> alert(String budget, String unit, BigDecimal limit) {
        String amount = JsonText.field(JsonText.field(budget, "spent"), unit);
        BigDecimal spent = amount.equals("null") ? BigDecimal.ZERO : new BigDecimal(amount);
        if (spent.compareTo(limit.multiply(LOW_SHARE)) < 0) {
            return Optional.empty();
        }
        boolean isExhausted = spent.compareTo(limit) >= 0;
        NotificationType type = isExhausted ? NotificationType.BUDGET_EXHAUSTED : NotificationType.BUDGET_LOW;
        String namespace = client.options().namespace();
        String subject = JsonText.text(budget, "budget");
        String period = JsonText.text(budget, "period");
        String span = JsonText.text(budget, "span");
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("budget", subject);
        data.put("period", period);
        data.put("span", span);
        data.put("unit", unit);
        data.put("limit", limit);
        data.put("spent", spent);
        return Optional.of(new Notification(
                Notification.idOf(namespace, type.text(), subject, period, span, unit, limit.toPlainString()),
                type,
                Instant.now(),
                "Budget " + subject + " (" + period + ") is " + (isExhausted ? "exhausted" : "low") + ": "
                        + spent.toPlainString() + " of " + limit.toPlainString() + " " + unit + " spent.",
                "budgets?ns=" + Notification.encode(namespace),
                data));
    }
}
