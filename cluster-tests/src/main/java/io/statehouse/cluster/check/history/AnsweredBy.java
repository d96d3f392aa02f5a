package io.statehouse.cluster.check.history;

/** The node that responded and, if reported, its term. Unknown values are an empty string and 0. */
public record AnsweredBy(String node, long term) {
    public static final AnsweredBy UNKNOWN = new AnsweredBy("", 0);
}
