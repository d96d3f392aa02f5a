package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.statemachine.TxnId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the outcomes of a run's calls. Thread-safe. */
public final class CallTally {
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();

    /** The time of each acknowledged commit, oldest first. */
    private final ConcurrentLinkedDeque<Long> moments = new ConcurrentLinkedDeque<>();

    private final Set<TxnId> doubts = new ConcurrentSkipListSet<>(Comparator.comparing(TxnId::value));

    void ended(Request request, Outcome outcome, boolean isRepeated) {
        unknown.addAndGet(outcome == Outcome.UNKNOWN ? 1 : 0);
        repeated.addAndGet(isRepeated ? 1 : 0);
        if (request.isCommit() && outcome == Outcome.OK) {
            commits.incrementAndGet();
            moments.add(System.nanoTime());
        }
        TxnId id = request.resolvable();
        if (id != null && outcome == Outcome.UNKNOWN) {
            doubts.add(id);
        }
    }

    /** Returns the ids of the transactions with an unknown outcome. */
    public Set<TxnId> doubts() {
        return doubts;
    }

    /** Returns the number of calls with an unknown outcome. */
    public long unknown() {
        return unknown.get();
    }

    /** Returns the number of commits that received the stored response of an earlier attempt. */
    public long repeated() {
        return repeated.get();
    }

    public long commits() {
        return commits.get();
    }

    /** Counts the commits acknowledged within the given period before now. */
    public long commitsWithin(Duration last) {
        long since = System.nanoTime() - last.toNanos();
        long count = 0;
        Iterator<Long> newestFirst = moments.descendingIterator();
        while (newestFirst.hasNext() && newestFirst.next() - since > 0) {
            count++;
        }
        return count;
    }
}
