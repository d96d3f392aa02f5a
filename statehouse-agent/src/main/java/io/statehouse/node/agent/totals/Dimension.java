package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A way to group totals: by agent, model, tool or graph node, or by the values of one label.
 *
 * @param name the name of the label, or else the kind
 */
public record Dimension(String kind, String name) {
    public static final Dimension AGENT = new Dimension("agent", "agent");
    public static final Dimension MODEL = new Dimension("model", "model");
    public static final Dimension TOOL = new Dimension("tool", "tool");
    public static final Dimension NODE = new Dimension("node", "node");

    /** The unguarded tools whose calls began without a check for holds. */
    public static final Dimension UNCHECKED = new Dimension("unchecked", "unchecked");

    static final Dimension ALL = new Dimension("all", "all");
    static final Dimension UNSETTLED = new Dimension("unsettled", "unsettled");

    private static final String LABEL = "label";

    /** A label may have thousands of values. One key for each week leaves fewer keys to read when they are ranked. */
    private static final int LABEL_SPAN_DAYS = 7;

    private static final int LISTED_LABELS_MAX = 100;

    public static Dimension label(String name) {
        return new Dimension(LABEL, name);
    }

    /** Returns the names of the labels that have totals in the weeks of these days. */
    public static List<String> labelNames(StateView view, Agent review, List<LocalDate> days) {
        Dimension any = label("");
        Set<String> names = new TreeSet<>();
        for (LocalDate span : any.spans(days)) {
            String after = null;
            do {
                ListPage<NamedEntry> page =
                        view.scan(review, new PageRequest(any.sumsPrefix() + span + "/", after, 1, Long.MAX_VALUE));
                after = page.next();
                for (NamedEntry first : page.items()) {
                    names.addAll(Objects.requireNonNull(Keys.document(first.entry()))
                            .toNode()
                            .members()
                            .keySet());
                    // Skips the label's other values.
                    after = first.name().substring(0, first.name().lastIndexOf('/')) + "/~";
                }
            } while (after != null && names.size() < LISTED_LABELS_MAX);
        }
        return List.copyOf(names);
    }

    public Group group(String groupName) {
        return new Group(this, groupName);
    }

    /** Returns the first days of the spans that contain these days. A group has one key of sums for each span. */
    public List<LocalDate> spans(List<LocalDate> days) {
        return days.stream().map(this::span).distinct().toList();
    }

    LocalDate span(LocalDate day) {
        return day.minusDays(offset(day));
    }

    int offset(LocalDate day) {
        return kind.equals(LABEL) ? Math.floorMod(day.toEpochDay(), LABEL_SPAN_DAYS) : 0;
    }

    String sumsPrefix() {
        return "sums/" + kind + "/";
    }

    /** Returns the prefix of all groups' sums in a span. */
    public String sumsPrefix(LocalDate span) {
        return sumsPrefix() + span + "/" + qualifier();
    }

    String timesPrefix(LocalDate day) {
        return "times/" + kind + "/" + day + "/" + qualifier();
    }

    private String qualifier() {
        return kind.equals(LABEL) ? ReviewKeys.hash(name) + "/" : "";
    }

    /** The sums of one group on one day. */
    public record Cell(String group, LocalDate day, Sums sums) {}

    /** Parses a key of sums; see {@link Group#amounts}. */
    public List<Cell> cells(LocalDate span, @Nullable StoredEntry entry) {
        List<Cell> cells = new ArrayList<>();
        if (entry != null && entry.value() != null) {
            members(members(DocumentBuilder.node(entry.value())).get(name))
                    .forEach((group, days) -> members(days)
                            .forEach((offset, sums) -> cells.add(
                                    new Cell(group, span.plusDays(Integer.parseInt(offset)), Sums.parse(sums)))));
        }
        return cells;
    }

    private static Map<String, JsonNode> members(@Nullable JsonNode node) {
        return node instanceof JsonObject object ? object.members() : Map.of();
    }
}
