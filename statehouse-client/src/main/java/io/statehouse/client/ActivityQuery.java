package io.statehouse.client;

/**
 * Selects the commits that {@link HistoryClient#activity} counts and the number of time buckets. Start with
 * {@link #of}.
 *
 * @param agentId the agent ID, or empty for all agents of the namespace
 * @param spans the number of equal-length time buckets, from 1 to 400
 * @param from the start of the period; a read without an as-of point means the oldest readable commit
 * @param until the end of the period and the consistency of the query; a read without an as-of point means the latest
 *     commit
 */
public record ActivityQuery(String agentId, int spans, Read from, Read until) {
    /** The maximum number of time buckets in a query. */
    public static final int SPANS_MAX = 400;

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code spans} is out of range
     */
    public ActivityQuery {
        if (spans < 1 || spans > SPANS_MAX) {
            throw new IllegalArgumentException("spans is " + spans + "; it must be 1 to " + SPANS_MAX);
        }
    }

    /**
     * {@return a query that counts all commits of an agent in one bucket}
     *
     * @param agentId the agent ID, or empty for all agents of the namespace
     */
    public static ActivityQuery of(String agentId) {
        return new ActivityQuery(agentId, 1, Read.linearizable(), Read.linearizable());
    }

    /**
     * {@return a copy with the given number of buckets}
     *
     * @param number the number of buckets, from 1 to 400
     * @throws IllegalArgumentException if the number is out of range
     */
    public ActivityQuery spans(int number) {
        return new ActivityQuery(agentId, number, from, until);
    }

    /**
     * {@return a copy that starts at the given point in history}
     *
     * @param moment the start, such as {@code Read.linearizable().asOf(time)}
     */
    public ActivityQuery from(Read moment) {
        return new ActivityQuery(agentId, spans, moment, until);
    }

    /**
     * {@return a copy that ends at the given point in history}
     *
     * @param moment the end of the period and the consistency of the query
     */
    public ActivityQuery until(Read moment) {
        return new ActivityQuery(agentId, spans, from, moment);
    }
}
