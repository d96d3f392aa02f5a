package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.history.HistoryCursor;
import io.statehouse.node.history.HistoryFilter;
import io.statehouse.node.history.HistoryQuery;
import io.statehouse.node.history.HistoryService;
import io.statehouse.node.service.ReadPoint;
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

/** Tells what has changed. */
record ChangesTool(HistoryService history) {
    private static final int COMMITS_DEFAULT = 20;
    private static final int COMMITS_MAX = 200;

    /** After so long a search is answered with what it has found; many clients give up after a minute. */
    private static final Duration SEARCH_MAX = Duration.ofSeconds(30);

    /** After a moment the oldest come first, so that the next call goes on behind them; without one the newest are looked for. */
    JsonNode changes(MethodCall ask, Params params) {
        Agent agent = ToolParams.agent(ask, params);
        CommitTs latest = ask.look(ReadPoint.NOW, StateView::at);
        boolean isFromEnd = ToolParams.text(params, "since") == null;
        Place from = isFromEnd ? new Place(CommitTs.ZERO, 0) : Place.of(ask, params);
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
        Found found = new Found(ask, limit, isFromEnd, from);
        HistoryCursor cursor = ask.await(history.open(ask.caller(), query), false);
        long end = ask.endOfWait(SEARCH_MAX.toMillis());
        boolean hasTime = true;
        while (!cursor.isDone() && !found.isEnough() && hasTime) {
            long began = System.nanoTime();
            // The disk is read by the threads that are there for it.
            ask.await(
                    CompletableFuture.runAsync(
                            () -> cursor.advance(found::add), ask.caller().threads()),
                    false);
            // The next page may be twice as large. One is read in any case, so that the next call comes further.
            long now = System.nanoTime();
            hasTime = now + 2 * (now - began) - end < 0;
        }
        return found.answer(latest, found.isEnough() ? null : cursor.next());
    }

    /** Where a list of changes goes on: with a commit, of which so many changes were told before. */
    record Place(CommitTs commit, int told) {
        private static Place of(MethodCall ask, Params params) {
            CommitTs since = ask.look(ToolParams.point(ask, params, "since"), StateView::at);
            int told = ToolParams.told(params, "since");
            return told == ToolParams.ALL ? new Place(since.next(), 0) : new Place(since, told);
        }

        /** As a caller names it. */
        @Override
        public String toString() {
            return commit + "/" + told;
        }
    }

    /** What was found so far, and how much of an answer that is. */
    private static final class Found {
        private final MethodCall ask;
        private final int commitsMax;
        private final boolean isFromEnd;
        private final Place from;
        private final List<JsonNode> changes = new ArrayList<>();
        private int commits;
        private int chars;

        /** Up to where the last commit was told, and how many of its changes were not. */
        private Place last = new Place(CommitTs.ZERO, 0);

        private int left;

        private Found(MethodCall ask, int commitsMax, boolean isFromEnd, Place from) {
            this.ask = ask;
            this.commitsMax = commitsMax;
            this.isFromEnd = isFromEnd;
            this.from = from;
        }

        private boolean isEnough() {
            return commits >= commitsMax || chars >= ShownValue.ANSWER_BYTES_MAX;
        }

        /** Of a page that was read, what is too much is left for the next call. */
        private void add(CommittedTransaction commit) {
            if (isEnough()) {
                return;
            }
            List<KeyEvent> events = isFromEnd ? commit.events().reversed() : commit.events();
            int told = commit.commitTs().equals(from.commit()) ? Math.min(from.told(), events.size()) : 0;
            for (; told < events.size() && chars < ShownValue.ANSWER_BYTES_MAX; told++) {
                JsonNode change = shown(ask, commit, events.get(told)).toNode();
                chars += JsonWriter.text(change).length();
                changes.add(change);
            }
            commits++;
            last = new Place(commit.commitTs(), told);
            left = events.size() - told;
        }

        /** @param next the first commit that there was no time to look at; null = there is none */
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
            // From the end the first ones of the commit are missing, so all of it is told again.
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

    /** What a commit did to a key. */
    static DocumentBuilder shown(MethodCall ask, CommittedTransaction commit, KeyEvent event) {
        DocumentBuilder change = DocumentBuilder.empty()
                .with("key", event.key().name())
                .with("version", event.version())
                .with("commit", commit.commitTs().value())
                .with("at", DocumentBuilder.time(commit.wallMillis()));
        if (!commit.origin().actor().isEmpty()) {
            change.with("by", commit.origin().actor());
        }
        return switch (event) {
            case KeyEvent.EntryPut put -> ShownValue.add(ask, change, put.key(), put.value());
            case KeyEvent.EntryDeleted deleted -> change.with(deleted.isErasedPut() ? "erased" : "forgotten", true);
            case KeyEvent.EntryErased erased -> change.with("erased", true);
        };
    }
}
