package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The subject and the period of a budget.
 *
 * @param subject {@code namespace}, {@code agent:NAME}, {@code session:ID} or {@code label:TEXT}
 */
record Budget(String subject, Period period) {
    private static final String NAMESPACE = "namespace";
    private static final String AGENT = "agent:";
    private static final String SESSION = "session:";
    private static final String LABEL = "label:";

    private static final int LABELS_MAX = 16;

    /** The budget that a call names. */
    static Budget of(Params params) {
        return new Budget(subject(params), Period.of(params.word("period", Period.words(), Period.TOTAL.word())));
    }

    static String subject(Params params) {
        String subject = params.name("budget");
        boolean isKnown = subject.equals(NAMESPACE)
                || List.of(AGENT, SESSION, LABEL).stream()
                        .anyMatch(kind -> subject.startsWith(kind) && subject.length() > kind.length());
        if (!isKnown) {
            throw Refusals.invalid("budget", "not namespace, agent:NAME, session:ID or label:TEXT");
        }
        return subject;
    }

    /** All budgets that could bound a call, whether they were set or not. */
    static List<Budget> around(Params params) {
        List<String> labels = params.texts("labels");
        if (labels.size() > LABELS_MAX) {
            throw Refusals.limitExceeded("budgetLabelsMax", LABELS_MAX, labels.size());
        }
        List<String> subjects = new ArrayList<>(List.of(NAMESPACE));
        if (params.has("agent")) {
            subjects.add(AGENT + params.name("agent"));
        }
        if (params.has("session")) {
            subjects.add(SESSION + params.name("session"));
        }
        labels.stream().distinct().forEach(label -> subjects.add(LABEL + label));
        return subjects.stream()
                .flatMap(subject -> Arrays.stream(Period.values()).map(period -> new Budget(subject, period)))
                .toList();
    }

    /** The name of the key that holds its limits. */
    String key() {
        return subject + "/" + period.word();
    }

    /** The budget whose limits a key holds. */
    static Budget ofKey(String key) {
        int end = key.lastIndexOf('/');
        return new Budget(key.substring(0, end), Period.of(key.substring(end + 1)));
    }

    /** For people: {@code agent:buyer per day}. */
    String text() {
        return period == Period.TOTAL ? subject + " in total" : subject + " per " + period.word();
    }
}
