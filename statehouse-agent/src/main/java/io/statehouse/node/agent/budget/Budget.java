package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.BudgetContract.BudgetPeriod;
import io.statehouse.proto.agent.BudgetContract.Reserve;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The subject and the period of a budget.
 *
 * @param subject {@code namespace}, {@code agent:NAME}, {@code session:ID} or {@code label:TEXT}
 */
record Budget(String subject, BudgetPeriod period) {
    private static final String NAMESPACE = "namespace";
    static final String AGENT = "agent:";
    static final String SESSION = "session:";
    static final String LABEL = "label:";

    private static final int LABELS_MAX = 16;

    /** Returns the budget that a request names. The period defaults to {@code total}. */
    static Budget of(String subject, @Nullable BudgetPeriod period) {
        return new Budget(requireSubject(subject), Objects.requireNonNullElse(period, BudgetPeriod.TOTAL));
    }

    static String requireSubject(String subject) {
        boolean isKnown = subject.equals(NAMESPACE)
                || List.of(AGENT, SESSION, LABEL).stream()
                        .anyMatch(kind -> subject.startsWith(kind) && subject.length() > kind.length());
        if (!isKnown) {
            throw Refusals.invalid("budget", "not namespace, agent:NAME, session:ID or label:TEXT");
        }
        return subject;
    }

    /** Returns all budgets that would apply to a reservation, whether or not they are set. */
    static List<Budget> candidates(Reserve request, Map<String, String> sessionLabels) {
        List<String> labels = Defaults.orEmpty(request.labels());
        if (labels.size() > LABELS_MAX) {
            throw Refusals.limitExceeded("budgetLabelsMax", LABELS_MAX, labels.size());
        }
        List<String> subjects = new ArrayList<>(List.of(NAMESPACE));
        if (request.agent() != null) {
            subjects.add(AGENT + request.agent());
        }
        if (request.session() != null) {
            subjects.add(SESSION + request.session());
        }
        labels.forEach(label -> subjects.add(LABEL + label));
        sessionLabels.forEach((name, value) -> {
            // A session gets the labels of its first run, and a later run may be for another user.
            if (labels.stream().noneMatch(label -> label.startsWith(name + "="))) {
                subjects.add(LABEL + name + "=" + value);
            }
        });
        return subjects.stream()
                .distinct()
                .flatMap(subject -> Arrays.stream(BudgetPeriod.values()).map(period -> new Budget(subject, period)))
                .toList();
    }

    /** Returns {@code label:NAME=*}, whose limits apply to {@code label:NAME=VALUE} unless that is set; null for other subjects. */
    @Nullable
    Budget fallback() {
        int equals = subject.indexOf('=');
        return subject.startsWith(LABEL) && equals > LABEL.length()
                ? new Budget(subject.substring(0, equals + 1) + LabelBudgets.ANY_VALUE, period)
                : null;
    }

    /** Returns the name of the key that holds the limits. */
    String key() {
        return subject + "/" + period.word();
    }

    /** Inverts {@link #key}. */
    static Budget ofKey(String key) {
        int end = key.lastIndexOf('/');
        return new Budget(
                key.substring(0, end),
                BudgetPeriod.valueOf(key.substring(end + 1).toUpperCase(Locale.ROOT)));
    }

    /** Returns the name of the period that contains a day such as 2026-10-07. */
    String span(String day) {
        return switch (period) {
            case TOTAL -> period.word();
            case DAY -> day;
            case MONTH -> day.substring(0, "2026-10".length());
        };
    }

    /** Returns a name for messages, such as {@code agent:buyer per day}. */
    String text() {
        return period == BudgetPeriod.TOTAL ? subject + " in total" : subject + " per " + period.word();
    }
}
