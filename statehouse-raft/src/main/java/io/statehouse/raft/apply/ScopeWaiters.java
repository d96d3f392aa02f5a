package io.statehouse.raft.apply;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalQuery.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Futures that wait for a commit in a given scope and are not woken by commits in other scopes. */
public final class ScopeWaiters {
    private final AppliedWaiters commits;
    private final Executor completer;

    /** Guarded by itself. */
    private final Map<Scope, Set<CompletableFuture<Void>>> byScope = new HashMap<>();

    /** Creates waiters on top of {@code commits}, the last applied commit, which only this object may advance. */
    public ScopeWaiters(AppliedWaiters commits, Executor completer) {
        this.commits = commits;
        this.completer = completer;
    }

    /**
     * Completes when a commit in the scope at or after {@code from} may have been applied. Canceling the future
     * releases the waiter.
     */
    public CompletableFuture<Void> await(Scope scope, CommitTs from) {
        if (scope instanceof Scope.Whole) {
            return commits.await(from.value());
        }
        // No commit_ts reaches this target. The waiter only counts against the limit and fails with the others.
        CompletableFuture<Void> wait = commits.await(Long.MAX_VALUE);
        synchronized (byScope) {
            byScope.computeIfAbsent(scope, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                    .add(wait);
        }
        var _ = wait.whenComplete((done, failure) -> forget(scope, wait));
        // A commit that was applied before the waiter was registered did not wake it.
        if (commits.reached() >= from.value()) {
            wait.complete(null);
        }
        return wait;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Compares by identity.
    private void forget(Scope scope, CompletableFuture<Void> wait) {
        synchronized (byScope) {
            byScope.computeIfPresent(scope, (same, waits) -> waits.remove(wait) && waits.isEmpty() ? null : waits);
        }
    }

    /** Advances to the end of a batch, and completes the waiters of the scopes that it wrote to. */
    public void advance(LiveState.Applied batch) {
        commits.advance(batch.at().value());
        if (commits.hasWaits()) {
            Set<Scope> written = written(batch.commits());
            completer.execute(() -> complete(written));
        }
    }

    /** Advances to an installed snapshot. Completes all waiters, because the scopes written in between are unknown. */
    void jump(CommitTs at) {
        commits.advance(at.value());
        if (commits.hasWaits()) {
            completer.execute(() -> complete(byScope.keySet()));
        }
    }

    private static Set<Scope> written(List<CommittedTransaction> commits) {
        Set<Scope> written = new HashSet<>();
        for (CommittedTransaction commit : commits) {
            for (KeyEvent event : commit.events()) {
                Agent agent = event.key().agent();
                written.add(new Scope.OfAgent(agent));
                written.add(new Scope.OfNamespace(agent.timeline(), agent.namespace()));
            }
        }
        return written;
    }

    private void complete(Set<Scope> scopes) {
        List<CompletableFuture<Void>> woken = new ArrayList<>();
        synchronized (byScope) {
            scopes.forEach(scope -> woken.addAll(byScope.getOrDefault(scope, Set.of())));
        }
        woken.forEach(wait -> wait.complete(null));
    }
}
