package io.statehouse.cluster.bench.time;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The measurements of one store, by name in display order. Each name ends with its unit.
 *
 * @param events the number of events in the store
 */
public record TimeFigures(long events, Map<String, Double> figures) {
    /** Returns table rows with a column per store, headings first. */
    public static List<List<String>> rows(List<TimeFigures> stores) {
        List<List<String>> rows = new ArrayList<>();
        List<String> headings = new ArrayList<>(List.of("events in the store"));
        stores.forEach(store -> headings.add(String.format(Locale.ROOT, "%,d", store.events())));
        rows.add(headings);
        for (String name : stores.getFirst().figures().keySet()) {
            List<String> row = new ArrayList<>(List.of(name));
            stores.forEach(store -> row.add(text(store.figures().getOrDefault(name, Double.NaN))));
            rows.add(row);
        }
        return rows;
    }

    private static String text(double value) {
        return String.format(
                Locale.ROOT, Math.abs(value) >= 100 ? "%,.0f" : Math.abs(value) >= 10 ? "%.1f" : "%.2f", value);
    }

    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("events", events);
        fields.putAll(figures);
        return fields;
    }
}
