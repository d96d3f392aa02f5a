package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.error.Refusals;
import io.statehouse.raft.Member;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ForwardingKeysTest {
    private static final Member LEADER = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");

    @Test
    void keyIsFetchedOnceAndAgainAfterTheLeaderRejectsIt() {
        AtomicLong fetches = new AtomicLong();
        var keys = new ForwardingKeys(leader -> CompletableFuture.completedFuture(fetches.incrementAndGet()));

        assertThat(keys.send(LEADER, CompletableFuture::completedFuture)).isCompletedWithValue(1L);
        assertThat(keys.send(LEADER, CompletableFuture::completedFuture)).isCompletedWithValue(1L);
        assertThat(keys.send(LEADER, key -> CompletableFuture.failedFuture(Refusals.notReady("stale key"))))
                .isCompletedExceptionally();
        assertThat(keys.send(LEADER, CompletableFuture::completedFuture)).isCompletedWithValue(2L);
    }
}
