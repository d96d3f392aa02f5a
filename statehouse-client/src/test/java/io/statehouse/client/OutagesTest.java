package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OutagesTest {
    private static final NodeAddress NODE = new NodeAddress("a", 1);

    private final AtomicLong nanos = new AtomicLong();
    private final Outages outages = new Outages(nanos::get);

    @Test
    void failuresAddUpUntilAResponse() {
        outages.onNoResponse(NODE, nanos.getAndAdd(Outages.LASTING.toNanos() - 1));
        assertThat(outages.isLasting(NODE)).isFalse();

        outages.onNoResponse(NODE, nanos.incrementAndGet());
        assertThat(outages.isLasting(NODE)).isTrue();

        outages.onResponse(NODE);
        assertThat(outages.isLasting(NODE)).isFalse();
    }

    @Test
    void oldOutageDoesNotCountTowardANewOne() {
        outages.onNoResponse(NODE, nanos.getAndAdd(Outages.LASTING.toNanos()));
        assertThat(outages.isLasting(NODE)).isTrue();

        nanos.addAndGet(Outages.FORGOTTEN_AFTER.toNanos());
        assertThat(outages.isLasting(NODE)).isFalse();

        outages.onNoResponse(NODE, nanos.get());
        assertThat(outages.isLasting(NODE)).isFalse();
    }
}
