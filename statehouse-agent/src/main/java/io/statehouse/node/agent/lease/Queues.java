package io.statehouse.node.agent.lease;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the waiters in a queue, which are the items of a list that still hold a value.
 *
 * <p>Items up to the number {@code served} are skipped, so the cost follows the current waiters and not the history.
 */
final class Queues {
    private static final long NAMES_BYTES_MAX = 1 << 20;

    /** How many items are searched for a predecessor. */
    private static final int NEXT_MAX = 64;

    /** How many waiters a description of the lease names. */
    private static final int NAMED_MAX = 10;

    private Queues() {}

    /** Returns the first waiter, or null if there is none. */
    static @Nullable Key first(StateView view, Key list, long served) {
        String after = KeyOperation.Append.item(list, served).name();
        do {
            var page = view.keys(list.agent(), new PageRequest(list.name() + "/", after, 1, NAMES_BYTES_MAX));
            if (!page.items().isEmpty()) {
                return list.agent().key(page.items().get(0));
            }
            after = page.next();
        } while (after != null);
        return null;
    }

    /**
     * Returns the item that a waiter watches, or null if it is first. That is its predecessor if it is near the head, so that
     * each departure wakes few waiters.
     */
    static @Nullable Key before(StateView view, Key list, long served, Key item) {
        String after = KeyOperation.Append.item(list, served).name();
        do {
            var page = view.keys(list.agent(), new PageRequest(list.name() + "/", after, NEXT_MAX, NAMES_BYTES_MAX));
            int place = page.items().indexOf(item.name());
            int before = place < 0 ? page.items().size() : place;
            if (before > 0 || place == 0) {
                return before == 0 ? null : list.agent().key(page.items().get(before - 1));
            }
            after = page.next();
        } while (after != null);
        return null;
    }

    /** Returns the names of the first waiters. */
    static List<String> holders(StateView view, Key list, long served) {
        List<String> holders = new ArrayList<>();
        String after = KeyOperation.Append.item(list, served).name();
        do {
            int left = NAMED_MAX - holders.size();
            var page = view.scan(list.agent(), new PageRequest(list.name() + "/", after, left, NAMES_BYTES_MAX));
            page.items().stream()
                    .map(item -> Objects.requireNonNull(item.entry().value()))
                    .map(waiting -> DocumentBuilder.parse(waiting).text("holder"))
                    .forEach(holders::add);
            after = page.next();
        } while (after != null && holders.size() < NAMED_MAX);
        return holders;
    }

    /** Returns the number of waiters. */
    static long length(StateView view, Key list, long served) {
        long length = 0;
        String after = KeyOperation.Append.item(list, served).name();
        do {
            var page = view.keys(
                    list.agent(), new PageRequest(list.name() + "/", after, IdLists.ITEMS_READ_MAX, NAMES_BYTES_MAX));
            length += page.items().size();
            after = page.next();
        } while (after != null);
        return length;
    }
}
