package io.statehouse.cluster.bench.time;

import io.statehouse.cluster.bench.core.LoggedPuts;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The contents of a large store: 100 agents with nearly all the events, and 100 agents with ten events each, spread
 * across the whole history.
 *
 * @param events the number of events; commit i, starting at 1, is event i
 */
record StoreContents(long events) {
    static final int LARGE_AGENTS = 100;
    static final int SMALL_AGENTS = 100;
    static final int EVENTS_OF_SMALL_AGENT = 10;
    static final int KEYS_PER_AGENT = 1_000;
    static final long EVENTS_MIN = 10L * SMALL_AGENTS * EVENTS_OF_SMALL_AGENT;

    private static final String NAMESPACE = "default";
    private static final int VALUES = 256;
    private static final List<JsonBytes> TEXTS = LoggedPuts.values(VALUES);

    StoreContents {
        if (events < EVENTS_MIN) {
            throw new IllegalArgumentException("a store of " + events + " events; it must be at least " + EVENTS_MIN);
        }
    }

    static String largeAgent(int number) {
        return "large-" + number;
    }

    static String smallAgent(int number) {
        return "small-" + number;
    }

    static String keyName(int number) {
        return "state/key-" + number;
    }

    /** Returns the key that an event puts, counting events from 0. It is the same in every store of this size. */
    Key key(long event) {
        long stride = events / (SMALL_AGENTS * EVENTS_OF_SMALL_AGENT);
        long turn = event / stride;
        if (event % stride == 0 && turn < SMALL_AGENTS * EVENTS_OF_SMALL_AGENT) {
            return new Agent(NAMESPACE, smallAgent((int) (turn % SMALL_AGENTS))).key(keyName(0));
        }
        var random = new SplittableRandom(event);
        return new Agent(NAMESPACE, largeAgent(random.nextInt(LARGE_AGENTS)))
                .key(keyName(random.nextInt(KEYS_PER_AGENT)));
    }

    /** A key, and a commit as of which it has a value. */
    record Held(Key key, long commitTs) {}

    /** Returns a random commit and a key that was written by then. */
    Held held(SplittableRandom random) {
        long commitTs = 1 + random.nextLong(events);
        return new Held(key(random.nextLong(commitTs)), commitTs);
    }

    JsonBytes value(SplittableRandom random) {
        return TEXTS.get(random.nextInt(VALUES));
    }
}
