package io.statehouse.node.agent.compound;

import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.Decisions.Done;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Divides the result of a shared commit among its items. */
final class SharedResults {
    private SharedResults() {}

    /** The size of an item in the label, such as {@code 12+2}. Each append adds an event to that of its operation. */
    private record Count(int operations, int appends) {
        static Count parse(String text) {
            int plus = text.indexOf('+');
            return new Count(Integer.parseInt(text.substring(0, plus)), Integer.parseInt(text.substring(plus + 1)));
        }
    }

    /** Returns the label from which a retry learns the items of the commit. */
    static CommitOrigin.Label label(List<List<KeyOperation>> items) {
        String counts = items.stream()
                .map(own -> own.size() + "+"
                        + own.stream()
                                .filter(KeyOperation.Append.class::isInstance)
                                .count())
                .collect(Collectors.joining(","));
        return new CommitOrigin.Label(Decisions.ITEMS_LABEL, counts);
    }

    /** Divides the result of the commit that this attempt has made. */
    static List<Done> of(Done whole, List<List<KeyOperation>> items) {
        List<Done> results = new ArrayList<>();
        int from = 0;
        for (List<KeyOperation> operations : items) {
            List<Long> versions = whole.versions().subList(from, from + operations.size());
            results.add(Done.of(operations, whole.commitTs(), whole.wallMillis(), versions));
            from += operations.size();
        }
        return results;
    }

    /**
     * Divides the commit of an earlier attempt by its label. Once that commit is no longer whole, or its response has left the
     * ledger without the skipped operations, a retry learns only that it was committed.
     */
    static List<Done> recalled(Done whole) {
        CommittedTransaction commit = Objects.requireNonNull(whole.recalled());
        List<Count> counts = commit.origin().labels().stream()
                .filter(label -> label.name().equals(Decisions.ITEMS_LABEL))
                .map(CommitOrigin.Label::value)
                .flatMap(text -> Arrays.stream(text.split(",", -1)))
                .map(Count::parse)
                .toList();
        if (counts.stream().mapToInt(Count::operations).sum()
                        != whole.versions().size()
                || commit.events().stream().anyMatch(SharedResults::isErased)) {
            throw TransactionRefusals.alreadyCommitted(commit.txnId(), commit.commitTs());
        }
        List<Done> results = new ArrayList<>();
        int operation = 0;
        int event = 0;
        for (Count count : counts) {
            List<Long> versions = whole.versions().subList(operation, operation + count.operations());
            int end = event
                    + count.appends()
                    + (int) versions.stream().filter(version -> version > 0).count();
            List<KeyEvent> own = commit.events().subList(event, end);
            results.add(new Done(
                    whole.commitTs(),
                    whole.wallMillis(),
                    versions,
                    !own.isEmpty() && own.getFirst() instanceof KeyEvent.EntryPut put ? put.value() : null,
                    null,
                    new CommittedTransaction(
                            commit.commitTs(), commit.wallMillis(), commit.txnId(), own, List.of(), commit.origin())));
            operation += count.operations();
            event = end;
        }
        return results;
    }

    private static boolean isErased(KeyEvent event) {
        return event instanceof KeyEvent.EntryErased
                || (event instanceof KeyEvent.EntryDeleted deleted && deleted.isErasedPut());
    }
}
