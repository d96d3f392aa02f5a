package io.statehouse.spring;

import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the sets in an argument's JSON, because the order of {@code Set.of} differs between processes.
 *
 * <p>JSON does not tell a set from a list. So the arrays at each path, such as {@code lines[*].tags}, are sorted on trial, and stay
 * sorted only if the argument can still be rebuilt.
 */
final class SetOrder {
    private static final Object ITEMS = new Object();

    private SetOrder() {}

    /** @param form the argument's JSON as Java values, whose lists are changed in place */
    static Json sorted(@Nullable Object form, Predicate<Json> isArgument) {
        if (form != null) {
            sort(List.of(form), () -> isArgument.test(Json.of(form)));
        }
        return Json.of(form);
    }

    /** Returns JSON whose objects have their members in the order of their names. */
    static Json byName(@Nullable Object form) {
        if (form instanceof Map<?, ?> members) {
            Map<String, Json> sorted = new TreeMap<>();
            members.forEach((name, member) -> sorted.put(name.toString(), byName(member)));
            return Json.of(sorted);
        }
        return Json.of(
                form instanceof List<?> items
                        ? items.stream().map(SetOrder::byName).toList()
                        : form);
    }

    /** @param values all values at one path */
    @SuppressWarnings("unchecked") // Only a list's own elements are put back into it.
    private static void sort(List<@Nullable Object> values, BooleanSupplier isIntact) {
        Map<Object, List<@Nullable Object>> children = new LinkedHashMap<>();
        List<List<@Nullable Object>> arrays = new ArrayList<>();
        for (Object value : values) {
            if (value instanceof Map<?, ?> members) {
                members.forEach((name, member) ->
                        children.computeIfAbsent(name, any -> new ArrayList<>()).add(member));
            } else if (value instanceof List<?> items) {
                children.computeIfAbsent(ITEMS, any -> new ArrayList<>()).addAll(items);
                arrays.add((List<@Nullable Object>) items);
            }
        }
        for (List<@Nullable Object> child : children.values()) {
            sort(child, isIntact);
        }
        List<List<@Nullable Object>> before = new ArrayList<>();
        for (List<@Nullable Object> array : arrays) {
            before.add(new ArrayList<>(array));
            IdentityHashMap<@Nullable Object, String> texts = new IdentityHashMap<>();
            array.sort(Comparator.comparing(
                    item -> texts.computeIfAbsent(item, any -> byName(item).text())));
        }
        if (!arrays.equals(before) && !isIntact.getAsBoolean()) {
            for (int index = 0; index < arrays.size(); index++) {
                Collections.copy(arrays.get(index), before.get(index));
            }
        }
    }
}
