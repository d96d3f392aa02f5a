package io.statehouse.client;

/**
 * How a merge resolves a key that both the timeline and its parent changed. As in Git, "ours" is the merge target,
 * which is the parent.
 */
public enum MergeChoice {
    /** Refuses the whole merge. */
    REFUSE,
    /** Keeps the parent's value. */
    OURS,
    /** Takes the timeline's value. List items are appended after the parent's items. */
    THEIRS
}
