package io.statehouse.node.history;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.EventAccess;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.journal.Provenance;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Explains a transaction: its writes, the values that it read, and the later transactions that read its writes. */
public final class ProvenanceService {
    public static final int PAGE_SIZE_MAX = 1_000;

    private final StateService state;
    private final LimitGuard guard;
    private final long responseBytesMax;

    /**
     * Creates the service.
     *
     * @param responseBytesMax the maximum total size of the values in one response
     */
    public ProvenanceService(StateService state, StateService.Node node, long responseBytesMax) {
        this.state = state;
        this.guard = node.guard();
        this.responseBytesMax = responseBytesMax;
    }

    /** The transaction to explain. */
    public sealed interface Subject {
        /** The transaction committed under an id. */
        record Transaction(TxnId id) implements Subject {}

        /** The transaction that made a version of a key. */
        record Version(Key key, long version) implements Subject {}
    }

    /**
     * A provenance request.
     *
     * @param readsFrom the index of the first read to return, followed by as many as fit in a response; null to return
     *     all reads or fail
     * @param readersFrom the position at which to start listing later readers; null to omit them
     * @param readersMax the maximum number of readers
     */
    public record Query(
            Subject subject,
            ReadPoint.Freshness freshness,
            @Nullable Integer readsFrom,
            Provenance.@Nullable Position readersFrom,
            int readersMax) {}

    /**
     * The provenance of a transaction.
     *
     * @param next the start of the next page of readers, or null on the last page
     */
    public record Explanation(
            CommittedTransaction commit,
            List<Provenance.Read> reads,
            List<Reader> readers,
            Provenance.@Nullable Position next) {
        public Explanation {
            reads = List.copyOf(reads);
            readers = List.copyOf(readers);
        }
    }

    /** Explains a transaction, showing only the parts of it and of its readers that the caller may read. */
    public CompletableFuture<Explanation> explain(CallContext caller, Query query) {
        check(query.subject());
        if (query.readersMax() > PAGE_SIZE_MAX) {
            throw Refusals.limitExceeded("downstream_page_size", PAGE_SIZE_MAX, query.readersMax());
        }
        ReadPoint point = ReadPoint.present(query.freshness());
        return state.queryHistory(caller, namespaceOf(query.subject()), point, past -> {
            EventAccess viewer = state.viewer(caller, Grant.EVERYWHERE);
            return explain(past.machine(), find(past, query.subject(), viewer), query, viewer);
        });
    }

    /**
     * A commit and, if it was found by version, the commit of the following version.
     *
     * @param commit null if the key had never been written
     * @param next the commit that wrote the next version; null if there is none or no version was given
     */
    public record Found(
            @Nullable CommittedTransaction commit, @Nullable CommittedTransaction next) {}

    /** Finds a commit without its provenance, showing only the namespaces that the caller may read. */
    public CompletableFuture<Found> find(CallContext caller, Subject subject, ReadPoint.Freshness freshness) {
        check(subject);
        ReadPoint point = ReadPoint.present(freshness);
        return state.queryHistory(caller, namespaceOf(subject), point, past -> {
            EventAccess viewer = state.viewer(caller, Grant.EVERYWHERE);
            if (!(subject instanceof Subject.Version version)) {
                return new Found(find(past, subject, viewer), null);
            }
            CommittedTransaction next = past.machine().provenance().findWriter(version.key(), version.version() + 1);
            return new Found(
                    version.version() == 0 ? null : find(past, subject, viewer),
                    next == null ? null : viewer.found(next));
        });
    }

    private void check(Subject subject) {
        switch (subject) {
            case Subject.Transaction transaction -> guard.check(transaction.id());
            case Subject.Version version -> guard.check(version.key());
        }
    }

    private static @Nullable String namespaceOf(Subject subject) {
        return subject instanceof Subject.Version version
                ? version.key().agent().namespace()
                : null;
    }

    private static CommittedTransaction find(PastViews past, Subject subject, EventAccess viewer) {
        Provenance provenance = past.machine().provenance();
        CommittedTransaction found = switch (subject) {
            case Subject.Transaction transaction ->
                provenance.find(transaction.id(), commit -> viewer.found(commit) != null);
            case Subject.Version version -> provenance.findWriter(version.key(), version.version());
        };
        CommittedTransaction shown = found == null ? null : viewer.found(found);
        if (shown != null) {
            return shown;
        }
        throw switch (subject) {
            case Subject.Transaction transaction -> TransactionRefusals.notFound(transaction.id());
            case Subject.Version version ->
                Refusals.noVersion(
                        version.key(), version.version(), past.present().at());
        };
    }

    private Explanation explain(StateMachine machine, CommittedTransaction commit, Query query, EventAccess viewer) {
        Provenance provenance = machine.provenance();
        Integer first = query.readsFrom();
        Provenance.Reads reads = provenance.reads(commit, first == null ? 0 : first, responseBytesMax);
        if (first == null && reads.next() < commit.readSet().size()) {
            throw Refusals.limitExceeded("responseBytesMax", responseBytesMax, responseBytesMax + 1);
        }
        Provenance.Position from = query.readersFrom();
        if (from == null) {
            return new Explanation(commit, reads.reads(), List.of(), null);
        }
        if (from.after().isAfter(machine.view().at())) {
            throw Refusals.future(from.after(), machine.view().at());
        }
        Provenance.Readers readers = provenance.readers(commit, from, query.readersMax());
        List<Reader> shown = new ArrayList<>();
        for (Provenance.Reader reader : readers.readers()) {
            CommittedTransaction stored = machine.journal().find(reader.commitTs());
            CommittedTransaction visible = stored == null ? null : viewer.found(stored);
            if (visible != null) {
                shown.add(new Reader(reader, visible.origin().labels()));
            }
        }
        return new Explanation(commit, reads.reads(), shown, readers.next());
    }

    /** A later transaction that read a version, with its labels. */
    public record Reader(Provenance.Reader read, List<CommitOrigin.Label> labels) {}
}
