package io.statehouse.node.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HangUpTest {
    private final AtomicInteger heard = new AtomicInteger();

    @Test
    void whoWaitsForTheEndOfACallHearsOfItOnce() {
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            var hangUp = Calls.hangUp(call.withValue(Context.key("any"), "value"));
            hangUp.then(heard::incrementAndGet).close();
            var listening = hangUp.then(heard::incrementAndGet);
            assertThat(hangUp.isCanceled()).isFalse();

            call.cancel(null);

            assertThat(hangUp.isCanceled()).isTrue();
            assertThat(heard).hasValue(1);
            listening.close();
            hangUp.then(heard::incrementAndGet).close();
            assertThat(heard).hasValue(2);
        }
    }
}
