package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.history.HistoryCursor;
import io.statehouse.node.history.HistoryFilter;
import io.statehouse.node.history.HistoryQuery;
import io.statehouse.node.history.HistoryService;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The MCP tool {@code changes}, which lists the changes to an agent's keys. */
record ChangesTool(HistoryService history) {
    private static final int COMMITS_DEFAULT = 20;
    private static final int COMMITS_MAX = 200;

    /** After this time a search returns its partial results, because many clients time out after a minute. */
    private static final Duration SEARCH_MAX = Duration.ofSeconds(30);

    /**
     * Lists the changes after {@code since}, oldest first, so that the next call can continue from there. Without
     * {@code since}, searches backward for the most recent changes.
     */
    JsonNode changes(MethodCall call, Params params) {
        Agent agent = ToolParams.agent(call, params);
        CommitTs latest = call.query(ReadPoint.NOW, StateView::at);
        boolean isFromEnd = ToolParams.text(params, "since") == null;
        Place from = isFromEnd ? new Place(CommitTs.ZERO, 0) : Place.of(call, params);
        String prefix = ToolParams.text(params, "prefix");
        int limit = params.limit(COMMITS_DEFAULT, COMMITS_MAX);
        HistoryQuery query = new HistoryQuery(
                new JournalQuery.Scope.OfAgent(agent),
                from.commit(),
                latest,
                isFromEnd,
                limit,
                new HistoryFilter(
                        prefix == null ? "" : prefix,
                        HistoryFilter.Kind.ANY,
                        List.of(),
                        "",
                        Long.MIN_VALUE,
                        Long.MAX_VALUE),
                ReadPoint.NOW);
        Found found = new Found(call, limit, isFromEnd, from);
        HistoryCursor cursor = call.await(history.open(call.caller(), query), false);
        long end = call.endOfWait(SEARCH_MAX.toMillis());
        boolean hasTime = true;
        while (!cursor.isDone() && !found.isEnough() && hasTime) {
            long began = System.nanoTime();
            // Run disk reads on the caller's call executor.
            call.await(
                    CompletableFuture.runAsync(
                            () -> cursor.advance(found::add), call.caller().threads()),
                    false);
            // The next page may be twice as large. At least one page is read, so every call makes progress.
            long now = System.nanoTime();
            hasTime = now + 2 * (now - began) - end < 0;
        }
        return found.answer(latest, found.isEnough() ? null : cursor.next());
    }

    /** The position at which a listing continues: a commit, and how many of its changes were already returned. */
    record Place(CommitTs commit, int changesReturned) {
        private static Place of(MethodCall call, Params params) {
            CommitTs since = call.query(ToolParams.point(call, params, "since"), StateView::at);
            int changesReturned = ToolParams.changesReturned(params, "since");
            return changesReturned == ToolParams.ALL ? new Place(since.next(), 0) : new Place(since, changesReturned);
        }

        /** Returns the form that callers pass as {@code since}. */
        @Override
        public String toString() {
            return commit + "/" + changesReturned;
        }
    }

    /** Accumulates the changes found and the size of the result. */
    private static final class Found {
        private final MethodCall call;
        private final int commitsMax;
        private final boolean isFromEnd;
        private final Place from;
        private final List<JsonNode> changes = new ArrayList<>();
        private int commits;
        private int chars;

        /** The position reached in the last commit; the next field counts that commit's omitted changes. */
        private Place last = new Place(CommitTs.ZERO, 0);

        private int left;

        private Found(MethodCall call, int commitsMax, boolean isFromEnd, Place from) {
            this.call = call;
            this.commitsMax = commitsMax;
            this.isFromEnd = isFromEnd;
            this.from = from;
        }

        private boolean isEnough() {
            return commits >= commitsMax || chars >= ShownValue.ANSWER_BYTES_MAX;
        }

        /** Adds as many of a commit's changes as fit, leaving the rest for the next call. */
        private void add(CommittedTransaction commit) {
            if (isEnough()) {
                return;
            }
            List<KeyEvent> events = isFromEnd ? commit.events().reversed() : commit.events();
            int changesReturned =
                    commit.commitTs().equals(from.commit()) ? Math.min(from.changesReturned(), events.size()) : 0;
            for (; changesReturned < events.size() && chars < ShownValue.ANSWER_BYTES_MAX; changesReturned++) {
                JsonNode change =
                        shown(call, commit, events.get(changesReturned)).toNode();
                chars += JsonWriter.text(change).length();
                changes.add(change);
            }
            commits++;
            last = new Place(commit.commitTs(), changesReturned);
            left = events.size() - changesReturned;
        }

        /**
         * Builds the result.
         *
         * @param next the first commit not searched before the timeout; null if the search finished
         */
        private JsonNode answer(CommitTs latest, @Nullable CommitTs next) {
            if (isFromEnd) {
                Collections.reverse(changes);
            }
            DocumentBuilder answer = DocumentBuilder.empty().with("changes", DocumentBuilder.list(changes));
            if (next != null) {
                return unfinished(answer, latest, next).toNode();
            }
            if (left == 0) {
                boolean isAll = isFromEnd || !isEnough();
                return answer.with("until", (isAll ? latest : last.commit()).toString())
                        .toNode();
            }
            // A backward search omits the commit's first changes, so the next call returns the whole commit.
            Place rest = isFromEnd ? new Place(last.commit(), 0) : last;
            return answer.with("until", isFromEnd ? latest.toString() : rest.toString())
                    .with(
                            "more",
                            left + " changes of commit " + last.commit() + " are omitted; call changes with since "
                                    + rest)
                    .toNode();
        }

        private DocumentBuilder unfinished(DocumentBuilder answer, CommitTs latest, CommitTs next) {
            if (isFromEnd) {
                return answer.with("until", latest.toString())
                        .with(
                                "more",
                                "the search timed out and covers only the commits after " + next
                                        + "; for earlier changes call changes with since and an earlier time");
            }
            CommitTs searched = new CommitTs(next.value() - 1);
            return answer.with("until", searched.toString())
                    .with(
                            "more",
                            "the search timed out and covers only the commits up to " + searched
                                    + "; call changes with since " + searched);
        }
    }

    /** Describes a commit's change to one key. */
    static DocumentBuilder shown(MethodCall call, CommittedTransaction commit, KeyEvent event) {
        DocumentBuilder change = DocumentBuilder.empty()
                .with("key", event.key().name())
                .with("version", event.version())
                .with("commit", commit.commitTs().value())
                .with("at", DocumentBuilder.time(commit.wallMillis()));
        if (!commit.origin().actor().isEmpty()) {
            change.with("by", commit.origin().actor());
        }
        return switch (event) {
            case KeyEvent.EntryPut put -> ShownValue.add(call, change, put.key(), put.value());
            case KeyEvent.EntryDeleted deleted -> change.with(deleted.isErasedPut() ? "erased" : "forgotten", true);
            case KeyEvent.EntryErased erased -> change.with("erased", true);
        };
    }
}
