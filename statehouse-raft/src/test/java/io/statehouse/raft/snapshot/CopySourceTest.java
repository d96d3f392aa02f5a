package io.statehouse.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.Member;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopySourceTest {
    private static final Member FIRST = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");
    private static final Member NEXT = new Member("n2", "127.0.0.1:3", "127.0.0.1:4");

    private long nanos;
    private final CopySource source = new CopySource(() -> nanos);

    @Test
    void sourceThatSentNothingIsReplacedAtOnce() {
        assertThat(source.choose(FIRST)).isEqualTo(FIRST);
        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    @Test
    void silentSourceIsAwaitedForAsLongAsItWasSending() {
        receiveFromFirst(10);

        pass(9);
        assertThat(source.choose(NEXT)).isEqualTo(FIRST);
        pass(1);
        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    @Test
    void silentSourceIsAwaitedForAtMostThirtySeconds() {
        receiveFromFirst(3_600);

        pass(29);
        assertThat(source.choose(NEXT)).isEqualTo(FIRST);
        pass(1);
        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    @Test
    void nextRoundUsesTheSameSourceAfterALongVerification() {
        receiveFromFirst(3_600);
        pass(600);
        source.completed(false);

        assertThat(source.choose(NEXT)).isEqualTo(FIRST);
    }

    @Test
    void laggingSourceIsReplaced() {
        receiveFromFirst(10);

        source.completed(true);
        assertThat(source.choose(NEXT)).isEqualTo(FIRST);
        source.completed(true);
        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    @Test
    void sourceThatAlwaysFailsAtTheSamePlaceIsReplaced() {
        for (int attempt = 0; attempt < 3; attempt++) {
            receiveFromFirst(10);
            source.interrupted(1_000);
        }
        assertThat(source.choose(NEXT)).isEqualTo(FIRST);

        receiveFromFirst(10);
        source.interrupted(1_000);

        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    @Test
    void forgottenSourceIsReplaced() {
        receiveFromFirst(10);
        source.forget();

        assertThat(source.choose(NEXT)).isEqualTo(NEXT);
    }

    private void receiveFromFirst(int seconds) {
        assertThat(source.choose(FIRST)).isEqualTo(FIRST);
        Iterator<byte[]> frames = source.track(List.of(new byte[1]).iterator());
        pass(seconds);
        assertThat(frames.next()).hasSize(1);
    }

    private void pass(int seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
    }
}
