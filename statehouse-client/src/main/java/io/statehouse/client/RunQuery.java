package io.statehouse.client;

import io.statehouse.proto.agent.ReviewContract.FindRuns;
import io.statehouse.proto.agent.ReviewContract.RunOrder;
import io.statehouse.proto.agent.ReviewContract.ScoreFilter;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.Word;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An immutable search for {@link Runs#find}. A run must match all filters. */
public final class RunQuery {
    private final Days days;
    private final Map<String, String> labels = new TreeMap<>();
    private @Nullable String agent;
    private @Nullable RunStatus status;
    private @Nullable String tool;
    private @Nullable ScoreFilter score;
    private @Nullable String text;
    private @Nullable RunOrder order;
    private long runsMax = Long.MAX_VALUE;

    private RunQuery(Days days) {
        this.days = days;
    }

    /** The order of the runs. */
    public enum Sort {
        /** The newest first; the default. */
        TIME,
        /** The most expensive first, not counting estimates. */
        COST,
        /** The slowest first. */
        DURATION,
        /** Only the runs with an estimated cost, the highest estimate first. */
        ESTIMATE
    }

    /**
     * {@return a query for all runs that started in a period}
     *
     * @param days the period
     */
    public static RunQuery of(Days days) {
        return new RunQuery(days);
    }

    /**
     * {@return a query for all runs of the most recent UTC days, including today}
     *
     * @param days the number of days
     */
    public static RunQuery lastDays(int days) {
        return of(Days.last(days));
    }

    /**
     * {@return a copy that matches the runs of one agent}
     *
     * @param name the agent's name
     */
    public RunQuery agent(String name) {
        return with(copy -> copy.agent = name);
    }

    /**
     * {@return a copy that also requires a label}
     *
     * @param name the label's name
     * @param value its value
     */
    public RunQuery label(String name, String value) {
        return with(copy -> copy.labels.put(name, value));
    }

    /**
     * {@return a copy that matches the runs with one status}
     *
     * @param name a status such as {@code completed} or {@code failed}
     */
    public RunQuery status(String name) {
        RunStatus wanted = Word.find(RunStatus.class, name);
        if (wanted == null) {
            throw new IllegalArgumentException("status is '" + name + "'; use one of "
                    + Arrays.stream(RunStatus.values()).map(RunStatus::word).toList());
        }
        return with(copy -> copy.status = wanted);
    }

    /**
     * {@return a copy that matches the runs that called a tool}
     *
     * @param name the tool's name
     */
    public RunQuery tool(String name) {
        return with(copy -> copy.tool = name);
    }

    /**
     * {@return a copy that matches the runs with a score within inclusive bounds}
     *
     * @param name the score's name
     * @param min the lowest value, or negative infinity
     * @param max the highest value, or infinity
     */
    public RunQuery score(String name, double min, double max) {
        return with(copy -> copy.score = new ScoreFilter(name, bound(min), bound(max)));
    }

    /**
     * {@return a copy that scans the messages of the runs}
     *
     * @param wanted the text to find, ignoring case
     */
    public RunQuery text(String wanted) {
        return with(copy -> copy.text = wanted);
    }

    /**
     * {@return a copy with another order}
     *
     * @param sort the order
     */
    public RunQuery sort(Sort sort) {
        return with(copy -> copy.order = RunOrder.valueOf(sort.name()));
    }

    /**
     * {@return a copy that stops after a number of runs}
     *
     * @param runs the maximum number of runs
     */
    public RunQuery limit(long runs) {
        return with(copy -> copy.runsMax = runs);
    }

    long runsMax() {
        return runsMax;
    }

    FindRuns request(long pageRuns, @Nullable String cursor) {
        return new FindRuns(
                days.since(),
                days.until(),
                agent,
                labels.isEmpty() ? null : labels,
                status,
                tool,
                score,
                text,
                order,
                pageRuns,
                cursor);
    }

    private static @Nullable BigDecimal bound(double value) {
        return Double.isInfinite(value) ? null : BigDecimal.valueOf(value);
    }

    private RunQuery with(Consumer<RunQuery> change) {
        var copy = new RunQuery(days);
        copy.labels.putAll(labels);
        copy.agent = agent;
        copy.status = status;
        copy.tool = tool;
        copy.score = score;
        copy.text = text;
        copy.order = order;
        copy.runsMax = runsMax;
        change.accept(copy);
        return copy;
    }
}
