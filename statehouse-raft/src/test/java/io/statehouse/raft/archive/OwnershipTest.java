package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OwnershipTest {
    private static final Duration WAIT = Duration.ofSeconds(10);

    private final MemoryStore store = new MemoryStore();
    private final List<String> requested = new ArrayList<>();
    private final Ownership first = writer("first");
    private final Ownership second = writer("second");
    private long nanos;

    @Test
    void ownerThatRespondsKeepsTheArchive() throws IOException {
        assertThat(first.tryAcquire()).isTrue();

        for (int round = 0; round < 3; round++) {
            assertThat(second.tryAcquire()).isFalse();
            assertThat(first.confirm()).isTrue();
            nanos += WAIT.toNanos();
        }

        assertThat(second.isContested()).isTrue();
        assertThat(requested).containsExactly("first", "first", "first");
    }

    @Test
    void silentOwnerIsReplacedAfterTheWaitAndThenStops() throws IOException {
        assertThat(first.tryAcquire()).isTrue();
        assertThat(second.tryAcquire()).isFalse();
        nanos += WAIT.toNanos() - 1;
        assertThat(second.tryAcquire()).isFalse();
        nanos++;

        assertThat(second.tryAcquire()).isTrue();

        assertThat(first.confirm()).isFalse();
        assertThat(second.isContested()).isFalse();
    }

    @Test
    void releasedArchiveAndOwnClaimNeedNoWait() throws IOException {
        assertThat(first.tryAcquire()).isTrue();
        first.release();
        assertThat(second.tryAcquire()).isTrue();
        assertThat(first.tryAcquire()).isFalse();

        assertThat(writer("second").tryAcquire()).as("after a restart").isTrue();
        assertThat(requested).containsExactly("second");
    }

    @Test
    void onlyOneOfTwoConcurrentClaimsSucceeds() throws IOException {
        store.beforeCreate = () -> {
            try {
                assertThat(second.tryAcquire()).isTrue();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };

        assertThat(first.tryAcquire()).isFalse();
        assertThat(second.confirm()).isTrue();
    }

    @Test
    void claimThatWasReplacedWithoutAConditionIsLost() throws IOException {
        assertThat(first.tryAcquire()).isTrue();

        store.archive()
                .write(
                        store.names("writers/").getFirst(),
                        "HELD second".getBytes(StandardCharsets.UTF_8),
                        new Random(1));

        assertThat(first.confirm()).isFalse();
    }

    @Test
    void damagedRecordDelaysButDoesNotPreventATakeover() throws IOException {
        store.put(store.archive().fullName("writers/0000000000000007"), new byte[3]);

        assertThat(first.tryAcquire()).isFalse();
        nanos += WAIT.toNanos();
        assertThat(first.tryAcquire()).isTrue();
    }

    @Test
    void twoWritersAreNeverConfirmedAtOnce() throws IOException {
        var random = new Random(1);
        List<Ownership> writers = List.of(first, second, writer("third"));
        int confirmed = 0;
        for (int step = 0; step < 2_000; step++) {
            Ownership writer = writers.get(random.nextInt(writers.size()));
            switch (random.nextInt(10)) {
                case 0 -> writer.release();
                case 1 -> store.archive().deleteOldMarkers(WriterRecord.PREFIX, 1);
                case 2, 3, 4 -> nanos += WAIT.toNanos();
                case 5 -> {
                    int owners = 0;
                    for (Ownership each : writers) {
                        owners += each.confirm() ? 1 : 0;
                    }
                    assertThat(owners).as("at step " + step).isLessThanOrEqualTo(1);
                    confirmed += owners;
                }
                default -> {
                    boolean _ = writer.isHeld() || writer.tryAcquire();
                }
            }
        }
        assertThat(confirmed).isGreaterThan(100);
    }

    private Ownership writer(String id) {
        return new Ownership(store.archive(), id, WAIT, () -> nanos, () -> requested.add(id));
    }
}
