package io.statehouse.statemachine.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of an ordered listing. A short or empty page need not be the last; only {@code next} indicates the end.
 *
 * @param next the value to pass as {@code after} for the next page; null at the end
 */
public record ListPage<T>(List<T> items, @Nullable String next) {
    public ListPage {
        items = List.copyOf(items);
    }
}
