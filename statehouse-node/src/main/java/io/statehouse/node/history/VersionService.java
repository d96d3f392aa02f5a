package io.statehouse.node.history;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the versions of a key and their origins, newest first. */
public final class VersionService {
    public static final int PAGE_SIZE_MAX = 1_000;

    private final StateService state;
    private final LimitGuard guard;
    private final long pageBytesMax;

    /**
     * Creates the service.
     *
     * @param pageBytesMax a page ends with the version that takes its values over this size
     */
    public VersionService(StateService state, StateService.Node node, long pageBytesMax) {
        this.state = state;
        this.guard = node.guard();
        this.pageBytesMax = pageBytesMax;
    }

    /**
     * A request for a page of versions.
     *
     * @param newest the first version to list; a value above all versions starts at the newest
     * @param versionsMax the maximum number of versions
     */
    public record Query(Key key, ReadPoint point, long newest, int versionsMax) {}

    /** A version and the origin of the transaction that wrote it. */
    public record Made(StoredEntry entry, CommitOrigin origin) {}

    /**
     * A page of versions, newest first.
     *
     * @param at the commit at which all pages of the listing are read
     * @param next the first version of the next page, or 0 on the last page
     */
    public record Versions(List<Made> versions, CommitTs at, long next) {
        public Versions {
            versions = List.copyOf(versions);
        }
    }

    public CompletableFuture<Versions> list(CallContext caller, Query query) {
        guard.check(query.key());
        if (query.versionsMax() > PAGE_SIZE_MAX) {
            throw Refusals.limitExceeded("page_size", PAGE_SIZE_MAX, query.versionsMax());
        }
        String namespace = query.key().agent().namespace();
        return state.queryHistory(caller, namespace, query.point(), past -> list(past, query));
    }

    private Versions list(PastViews past, Query query) {
        var view = past.at(query.point().moment());
        List<StoredEntry> entries = view.versions(query.key(), query.newest(), query.versionsMax(), pageBytesMax);
        List<Made> made = new ArrayList<>(entries.size());
        @Nullable CommittedTransaction commit = null;
        for (StoredEntry entry : entries) {
            if (commit == null || !commit.commitTs().equals(entry.commitTs())) {
                commit = past.machine().journal().find(entry.commitTs());
            }
            made.add(new Made(entry, commit == null ? CommitOrigin.NONE : commit.origin()));
        }
        // Versions count from 1 without gaps. If retention has removed the older ones, the next page is empty.
        long next = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).version() - 1;
        return new Versions(made, view.at(), next);
    }
}
