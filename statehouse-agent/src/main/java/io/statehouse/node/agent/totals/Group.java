package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.StateView;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One agent, model, tool or label value. No key holds the totals of two groups, so each can be erased alone. */
public record Group(Dimension dimension, String name) {
    /** Every call and run. */
    public static final Group ALL = Dimension.ALL.group("");

    /** The prepaid reservations that have not been settled or released. */
    public static final Group UNSETTLED = Dimension.UNSETTLED.group("");

    /** The label that names the person for whom a run acts. */
    private static final String USER = "user";

    private static final int NAME_CHARS_MAX = 256;
    private static final int LABELS_MAX = 16;

    /** Returns a name, or null if it is empty or too long to have totals. */
    public static @Nullable String counted(String name) {
        return name.isEmpty() || name.length() > NAME_CHARS_MAX ? null : name;
    }

    /** Returns the labels that get totals: {@code user}, and then the first by name. */
    public static Map<String, String> counted(Map<String, String> labels) {
        Map<String, String> counted = new LinkedHashMap<>();
        labels.entrySet().stream()
                .filter(label -> counted(label.getKey()) != null && counted(label.getValue()) != null)
                .sorted(Map.Entry.comparingByKey(Comparator.comparing((String name) -> !name.equals(USER))
                        .thenComparing(Comparator.naturalOrder())))
                .limit(LABELS_MAX)
                .forEach(label -> counted.put(label.getKey(), label.getValue()));
        return counted;
    }

    /** Returns the groups in which the work of an agent with these counted labels is totaled. */
    static List<Group> of(@Nullable String agent, Map<String, String> labels) {
        List<Group> groups = new ArrayList<>(List.of(ALL));
        if (agent != null) {
            groups.add(Dimension.AGENT.group(agent));
        }
        labels.forEach((name, value) -> groups.add(Dimension.label(name).group(value)));
        return groups;
    }

    /** Returns the group's sums on those of the days that have any. */
    public SortedMap<LocalDate, Sums> read(StateView view, Agent review, List<LocalDate> days) {
        SortedMap<LocalDate, Sums> found = new TreeMap<>();
        for (LocalDate span : dimension.spans(days)) {
            dimension.cells(span, view.find(sumsKey(review, span))).forEach(cell -> found.put(cell.day(), cell.sums()));
        }
        found.keySet().retainAll(Set.copyOf(days));
        return found;
    }

    public Histogram times(StateView view, Agent review, LocalDate day) {
        return Histogram.parse(Keys.document(view, timesKey(review, day)));
    }

    /** Returns the operation that adds to the group's sums. */
    public KeyOperation add(Agent review, LocalDate day, Sums sums) {
        return new KeyOperation.Edit(sumsKey(review, day), KeyOperation.Change.ADD, amounts(day, sums));
    }

    /** An add can store only numbers, so the names are member names: {@code {"user": {"u-42": {DAY_OF_SPAN: SUMS}}}}. */
    JsonBytes amounts(LocalDate day, Sums sums) {
        DocumentBuilder days = DocumentBuilder.empty().with(Integer.toString(dimension.offset(day)), sums.toDocument());
        return DocumentBuilder.empty()
                .with(dimension.name(), DocumentBuilder.empty().with(name, days))
                .toJson();
    }

    Key sumsKey(Agent review, LocalDate day) {
        return review.key(dimension.sumsPrefix(dimension.span(day)) + id());
    }

    Key timesKey(Agent review, LocalDate day) {
        return review.key(dimension.timesPrefix(day) + id());
    }

    private String id() {
        return name.isEmpty() ? "total" : ReviewKeys.hash(name);
    }
}
