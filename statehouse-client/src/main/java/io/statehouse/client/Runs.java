package io.statehouse.client;

import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.ReviewContract.ExportCalls;
import io.statehouse.proto.agent.ReviewContract.ExportedCalls;
import io.statehouse.proto.agent.ReviewContract.FoundRuns;
import io.statehouse.proto.agent.ReviewContract.GetRunTotals;
import io.statehouse.proto.agent.ReviewContract.RunGrouping;
import io.statehouse.proto.agent.ReviewContract.ScoreRun;
import java.math.BigDecimal;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Totals, finds, scores and exports the recorded runs of a namespace. Obtain an instance from {@link AgentClient#runs()}. */
public final class Runs {
    private static final long PAGE_RUNS = 200;

    private final AgentClient agents;

    Runs(AgentClient agents) {
        this.agents = agents;
    }

    /** The grouping of totals. */
    public enum By {
        /** One group for each agent. */
        AGENT,
        /** One group for each model. */
        MODEL,
        /** One group for each tool. */
        TOOL,
        /** One group for each node of a graph. */
        NODE
    }

    /**
     * A page of an export, which may be empty.
     *
     * @param calls flat objects; see {@code ExportedCall} in {@code docs/agent-methods.md}
     * @param cursor the position after these calls; store it together with them
     */
    public record CallPage(List<Json> calls, String cursor) {}

    /**
     * {@return the totals of a period and of its most expensive groups}
     *
     * @param days the period
     * @param by the grouping
     * @param limit the maximum number of groups
     */
    public RunTotals totals(Days days, By by, long limit) {
        var request = new GetRunTotals(days.since(), days.until(), RunGrouping.valueOf(by.name()), null, limit);
        return RunTotals.of(agents.call(ReviewContract.TOTALS, request));
    }

    /**
     * {@return the totals of a period and of the most expensive values of a label}
     *
     * @param days the period
     * @param label the label's name, such as {@code user}
     * @param limit the maximum number of groups
     */
    public RunTotals totalsByLabel(Days days, String label, long limit) {
        var request = new GetRunTotals(days.since(), days.until(), RunGrouping.LABEL, label, limit);
        return RunTotals.of(agents.call(ReviewContract.TOTALS, request));
    }

    /**
     * {@return the runs that match a query} The stream fetches them page by page as it is consumed.
     *
     * @param query the period, filters and order
     */
    public Stream<FoundRun> find(RunQuery query) {
        return StreamSupport.stream(new Search(query), false)
                .flatMap(page -> page.runs().stream())
                .map(FoundRun::of);
    }

    /**
     * Scores the latest run of a session, like {@link #score(String, String, Score)}.
     *
     * @param sessionId the session ID
     * @param score the score
     * @return the run's ID, or null if the session has no runs
     */
    public @Nullable String score(String sessionId, Score score) {
        return score(sessionId, null, score);
    }

    /**
     * Scores a run, replacing its score with the same name and author.
     *
     * @param sessionId the session ID
     * @param runId the run ID, or null for the session's latest run
     * @param score the score
     * @return the run's ID, or null if the session has no runs
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the session or the run does not exist
     */
    public @Nullable String score(String sessionId, @Nullable String runId, Score score) {
        var request = new ScoreRun(
                sessionId, runId, score.name(), BigDecimal.valueOf(score.value()), score.comment(), score.author());
        return agents.call(ReviewContract.SCORE, request).runId();
    }

    /**
     * {@return all model and tool calls after a cursor, without message text, in one or more pages}
     *
     * @param cursor the cursor of an earlier page, or null to start at the beginning
     */
    public Stream<CallPage> export(@Nullable String cursor) {
        return export(cursor, new Days(null, null), false);
    }

    /**
     * {@return the model and tool calls of a period, in one or more pages} The stream fetches them as it is consumed.
     *
     * @param cursor the cursor of an earlier page, or null to start at the beginning
     * @param days the period
     * @param includesText whether to add each call's input and output
     */
    public Stream<CallPage> export(@Nullable String cursor, Days days, boolean includesText) {
        return StreamSupport.stream(
                new Export(new ExportCalls(cursor, days.since(), days.until(), includesText, null)), false);
    }

    /** The pages of a search. */
    private final class Search extends Spliterators.AbstractSpliterator<FoundRuns> {
        private final RunQuery query;
        private @Nullable String cursor;
        private long left;

        Search(RunQuery query) {
            super(Long.MAX_VALUE, Spliterator.ORDERED);
            this.query = query;
            this.left = query.runsMax();
        }

        @Override
        public boolean tryAdvance(Consumer<? super FoundRuns> receiver) {
            if (left == 0) {
                return false;
            }
            FoundRuns page = agents.call(ReviewContract.FIND, query.request(Math.min(left, PAGE_RUNS), cursor));
            cursor = page.cursor();
            left = cursor == null ? 0 : left - page.runs().size();
            receiver.accept(page);
            return true;
        }
    }

    /** The pages of an export. */
    private final class Export extends Spliterators.AbstractSpliterator<CallPage> {
        private @Nullable ExportCalls next;

        Export(ExportCalls first) {
            super(Long.MAX_VALUE, Spliterator.ORDERED);
            this.next = first;
        }

        @Override
        public boolean tryAdvance(Consumer<? super CallPage> receiver) {
            if (next == null) {
                return false;
            }
            String text = agents.json("", ReviewContract.EXPORT, next).text();
            ExportedCalls page = AgentJson.result(ReviewContract.EXPORT, text);
            next = page.done()
                    ? null
                    : new ExportCalls(page.cursor(), next.since(), next.until(), next.includeText(), null);
            List<Json> calls = AgentJson.itemTexts(ReviewContract.EXPORT, text).stream()
                    .map(Json::ofTrusted)
                    .toList();
            receiver.accept(new CallPage(calls, page.cursor()));
            return true;
        }
    }
}
