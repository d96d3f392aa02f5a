package io.statehouse.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options for creating a timeline. Start with {@link #of}.
 *
 * @param name the name: 1 to 63 characters from {@code a-z 0-9 . _ -}, starting with a letter or digit, and not
 *     {@code main}
 * @param from the fork point in the parent's history; a read without an as-of point means now
 * @param timeToLive the time after which the timeline is deleted, or null to keep it
 * @param isWithoutEffects whether {@link Tools tool calls} without a recorded outcome are refused on the timeline
 */
public record NewTimeline(String name, Read from, @Nullable Duration timeToLive, boolean isWithoutEffects) {
    /**
     * {@return options for a timeline that forks from the current state}
     *
     * @param name the name: 1 to 63 characters from {@code a-z 0-9 . _ -}, starting with a letter or digit, and not
     *     {@code main}
     */
    public static NewTimeline of(String name) {
        return new NewTimeline(name, Read.linearizable(), null, false);
    }

    /**
     * {@return a copy that forks from the given point in history}
     *
     * @param moment the fork point, such as {@code Read.linearizable().asOf(commitTs)}
     */
    public NewTimeline from(Read moment) {
        return new NewTimeline(name, moment, timeToLive, isWithoutEffects);
    }

    /**
     * {@return a copy for a timeline that is deleted automatically}
     *
     * @param time the timeline's lifetime
     */
    public NewTimeline timeToLive(Duration time) {
        return new NewTimeline(name, from, time, isWithoutEffects);
    }

    /**
     * {@return a copy that forbids new side effects, for dry runs} A tool call returns the outcome recorded on any
     * timeline, and is refused if there is none. Child timelines inherit this setting.
     */
    public NewTimeline withoutEffects() {
        return new NewTimeline(name, from, timeToLive, true);
    }
}
