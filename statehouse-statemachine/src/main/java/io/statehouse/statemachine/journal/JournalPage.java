package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the results of a journal query.
 *
 * @param next the bound for the next page ({@code from}, or {@code to} in reverse); null on the last page
 */
public record JournalPage(
        List<CommittedTransaction> events, @Nullable CommitTs next) {
    public JournalPage {
        events = List.copyOf(events);
    }
}
