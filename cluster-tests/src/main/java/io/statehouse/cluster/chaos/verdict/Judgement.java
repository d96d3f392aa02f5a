package io.statehouse.cluster.chaos.verdict;

import io.statehouse.cluster.chaos.verdict.Ruling.Grade;
import io.statehouse.cluster.check.CheckReport;
import java.util.Comparator;
import java.util.List;

/**
 * The verdict on a run.
 *
 * @param rulings the results of the requirements, with the case's own last
 * @param checks the checkers' verdicts on its history
 */
public record Judgement(List<Ruling> rulings, CheckReport checks) {
    public Grade grade() {
        return rulings.stream()
                .map(Ruling::grade)
                .max(Comparator.naturalOrder())
                .orElse(Grade.INVALID);
    }

    /** Formats one line per ruling, worst first, followed by the checkers' witnesses. */
    public String text() {
        var text = new StringBuilder();
        rulings.stream()
                .sorted(Comparator.comparing(Ruling::grade).reversed())
                .forEach(ruling ->
                        text.append(String.format("%-8s %-28s %s%n", ruling.grade(), ruling.demand(), ruling.text())));
        return text.append('\n').append(checks.text()).toString();
    }
}
