package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class TimedStoreTest {
    @Test
    void hungCallsTimeOutAndTheirNumberIsBounded() {
        var released = new CompletableFuture<Void>();
        var hung = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (proxy, method, arguments) -> released.join());
        try (var store = new TimedStore(hung, "hung", Duration.ofMillis(10))) {
            assertThatThrownBy(() -> store.put("a", new byte[1])).hasMessageContaining("uploading a timed out");

            Awaitility.await()
                    .pollInterval(Duration.ofMillis(1))
                    .untilAsserted(() -> assertThatThrownBy(() -> store.put("a", new byte[1]))
                            .hasMessageContaining("earlier calls have not returned"));
            assertThat(store.sentBytes()).isZero();
        } finally {
            released.complete(null);
        }
    }
}
