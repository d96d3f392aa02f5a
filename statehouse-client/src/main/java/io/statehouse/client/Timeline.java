package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A branch of a namespace, other than main.
 *
 * @param namespace the namespace
 * @param name the timeline's name, unique within the namespace
 * @param parent the name of the timeline from which it was forked
 * @param forkTs the last commit of the parent that it includes
 * @param createdTs the commit that created it
 * @param createdAt the creation time
 * @param endsAt the time at which it is deleted automatically, or null if never
 * @param isWithoutEffects whether tool calls without a recorded outcome are refused on it
 */
public record Timeline(
        String namespace,
        String name,
        String parent,
        long forkTs,
        long createdTs,
        Instant createdAt,
        @Nullable Instant endsAt,
        boolean isWithoutEffects) {
    /** The name of the default timeline, which every namespace has. */
    public static final String MAIN = "main";
}
