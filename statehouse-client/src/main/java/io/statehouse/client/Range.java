package io.statehouse.client;

import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the keys or agents of a listing and how they are read. Start with {@link #of} or {@link #agents()}. The
 * order, limit and filters do not apply to listings of agents.
 *
 * @param agentId the agent ID, or empty for a listing of agents
 * @param prefix the prefix that names must start with, or empty for all
 * @param pageSize the items per page, from 1 to 1,000, or 0 for the client's default
 * @param read the consistency level and the point in history
 * @param order the sort order
 * @param limit the maximum number of items across all pages, or 0 for no limit
 * @param where up to 16 filters that values must all match
 * @param isWithoutKept whether a listing of agents omits system agents, whose IDs start with {@code @}
 */
public record Range(
        String agentId,
        String prefix,
        int pageSize,
        Read read,
        Order order,
        long limit,
        List<FieldCondition> where,
        boolean isWithoutKept) {
    /** The maximum number of items per page. */
    public static final int PAGE_SIZE_MAX = 1_000;

    /** The sort order of a listing. */
    public enum Order {
        /** Ascending by the UTF-8 bytes of the key. */
        FIRST_KEY,
        /** Descending by the UTF-8 bytes of the key. */
        LAST_KEY,
        /** Most recently written first. */
        NEWEST
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code pageSize} is out of range or {@code limit} is negative
     */
    public Range {
        if (pageSize < 0 || pageSize > PAGE_SIZE_MAX) {
            throw new IllegalArgumentException("pageSize is " + pageSize + "; it must be 0 to " + PAGE_SIZE_MAX);
        }
        if (limit < 0) {
            throw new IllegalArgumentException("limit is " + limit + "; it must be 0 or more");
        }
        where = List.copyOf(where);
    }

    /**
     * Creates an ascending range without a limit or filters.
     *
     * @param agentId the agent ID, or empty for a listing of agents
     * @param prefix the prefix that names must start with, or empty for all
     * @param pageSize the items per page, from 1 to 1,000, or 0 for the client's default
     * @param read the consistency level and the point in history
     */
    public Range(String agentId, String prefix, int pageSize, Read read) {
        this(agentId, prefix, pageSize, read, Order.FIRST_KEY, 0, List.of(), false);
    }

    /**
     * {@return a range of all keys of an agent}
     *
     * @param agentId the agent ID
     */
    public static Range of(String agentId) {
        return new Range(agentId, "", 0, Read.linearizable());
    }

    /** {@return a range of all agents in the client's namespace} */
    public static Range agents() {
        return of("");
    }

    /**
     * {@return a copy restricted to names with the given prefix}
     *
     * @param start the prefix, or empty for all names
     */
    public Range prefix(String start) {
        return new Range(agentId, start, pageSize, read, order, limit, where, isWithoutKept);
    }

    /**
     * {@return a copy with the given page size}
     *
     * @param names the items per page, from 1 to 1,000, or 0 for the client's default
     * @throws IllegalArgumentException if the size is out of range
     */
    public Range pageSize(int names) {
        return new Range(agentId, prefix, names, read, order, limit, where, isWithoutKept);
    }

    /**
     * {@return a copy with the given read options}
     *
     * @param how the consistency level and the point in history
     */
    public Range read(Read how) {
        return new Range(agentId, prefix, pageSize, how, order, limit, where, isWithoutKept);
    }

    /**
     * {@return a copy with the given sort order}
     *
     * @param first the sort order
     */
    public Range order(Order first) {
        return new Range(agentId, prefix, pageSize, read, first, limit, where, isWithoutKept);
    }

    /**
     * {@return a copy that lists at most the given number of items}
     *
     * @param most the limit, or 0 for none
     * @throws IllegalArgumentException if the limit is negative
     */
    public Range limit(long most) {
        return new Range(agentId, prefix, pageSize, read, order, most, where, isWithoutKept);
    }

    /**
     * {@return a copy with an additional filter}
     *
     * @param condition a filter that values must also match
     */
    public Range where(FieldCondition condition) {
        List<FieldCondition> all =
                Stream.concat(where.stream(), Stream.of(condition)).toList();
        return new Range(agentId, prefix, pageSize, read, order, limit, all, isWithoutKept);
    }

    /**
     * {@return a copy that omits system agents from a listing of agents} The agent layer maintains these, for example
     * one per event session.
     */
    public Range withoutKept() {
        return new Range(agentId, prefix, pageSize, read, order, limit, where, true);
    }
}
