package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The cache of masked tool definitions. */
class SetupsTest {
    private final Setups setups = new Setups();

    @Test
    void toolsAreMaskedAgainOnlyIfTheyDiffer() {
        var calls = new AtomicInteger();
        var mask = new Masker(value -> {
            calls.incrementAndGet();
            return value;
        });
        String digest = setups.of(request("pay"), mask).digest();

        assertThat(setups.of(request("pay"), mask).digest()).isEqualTo(digest);
        assertThat(calls).hasValue(1);
        assertThat(setups.of(request("wire"), mask).digest()).isNotEqualTo(digest);
    }

    @Test
    void maskThatHasThrownIsAppliedAgain() {
        var isBroken = new AtomicBoolean(true);
        var mask = new Masker(value -> {
            if (isBroken.get()) {
                throw new IllegalStateException("unavailable");
            }
            return value;
        });
        setups.of(request("pay"), mask);
        isBroken.set(false);

        assertThat(setups.of(request("pay"), mask).masked().toString()).contains("pay");
    }

    private static ModelRequest request(String tool) {
        Json definition = Trees.json(Trees.object("name", tool));
        return new ModelRequest("m", null, List.of(), List.of(definition), Json.parse("{}"));
    }
}
