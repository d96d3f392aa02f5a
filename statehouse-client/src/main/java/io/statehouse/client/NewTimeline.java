package io.statehouse.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A timeline to be made. Start from {@link #of}.
 *
 * @param name 1 to 63 characters of a-z 0-9 . _ -, beginning with a letter or digit, and not main
 * @param from the moment of its parent with which it begins; one that names none: now
 * @param timeToLive it is deleted after so long; null = it is not
 * @param isWithoutEffects whether no {@link Tools tool} may do on it what has no known outcome
 */
public record NewTimeline(String name, Read from, @Nullable Duration timeToLive, boolean isWithoutEffects) {
    /** One that begins with what there is now. */
    public static NewTimeline of(String name) {
        return new NewTimeline(name, Read.linearizable(), null, false);
    }

    /** The same from a moment on, such as {@code Read.linearizable().asOf(commitTs)}. */
    public NewTimeline from(Read moment) {
        return new NewTimeline(name, moment, timeToLive, isWithoutEffects);
    }

    /** The same with an end. */
    public NewTimeline timeToLive(Duration time) {
        return new NewTimeline(name, from, time, isWithoutEffects);
    }

    /**
     * The same for trying out only: a tool gets the outcome that it had on any timeline, and is refused where there is none. Timelines that are
     * made from it are alike.
     */
    public NewTimeline withoutEffects() {
        return new NewTimeline(name, from, timeToLive, true);
    }
}
