package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final Manifest.Piece SHARED = piece(1_000);

    private final MemoryStore store = new MemoryStore();
    private final ClusterArchive archive = store.archive();
    private final Catalog catalog = new Catalog(archive);
    private final Random random = new Random(1);
    private int bases;

    @Test
    void newestBaseOlderThanThePeriodStaysWithEverythingAfterIt() throws IOException {
        addDailyBases(10);
        archive.write(piece(2_000).name(), new byte[0], random);

        expire();

        assertThat(archive.bases()).extracting(BaseName::index).first().isEqualTo(30L);
        assertThat(store.names("log/")).hasSize(7).first().isEqualTo(new LogName(31, 40, null).toString());
        assertThat(store.names("pieces/"))
                .hasSize(10)
                .contains(SHARED.name(), piece(3).name(), piece(2_000).name())
                .doesNotContain(piece(2).name());
        assertThat(catalog.expiredThrough()).isEqualTo(new CommitTs(3));

        addDailyBases(1);
        expire();

        assertThat(store.names("pieces/")).doesNotContain(piece(2_000).name());
        assertThat(store.names("expired/")).containsExactly("expired/0000000000000004");
    }

    @Test
    void jumpOfOneClockExpiresNothingAndOfBothKeepsTwoBases() throws IOException {
        addDailyBases(5);
        addBase(365 * DAY, 6 * DAY);
        expire();
        assertThat(archive.bases()).hasSize(6);

        addBase(7 * DAY, 365 * DAY);
        expire();
        assertThat(archive.bases()).hasSize(7);

        addBase(730 * DAY, 730 * DAY);
        expire();
        assertThat(archive.bases()).extracting(BaseName::index).containsExactly(70L, 80L);
        assertThat(store.names("log/")).containsExactly(new LogName(71, 80, null).toString());
    }

    @Test
    void unreadableManifestProtectsAllPieces() throws IOException {
        addDailyBases(10);
        store.put(archive.fullName(archive.bases().get(5)), new byte[3]);

        assertThatThrownBy(this::expire).hasMessageContaining("is damaged").hasMessageContaining("no pieces expire");

        assertThat(store.names("pieces/")).hasSize(11);
        assertThat(catalog.expiredThrough()).isEqualTo(CommitTs.ZERO);
    }

    @Test
    void deposedLeaderDeletesNothing() throws IOException {
        addDailyBases(10);
        List<String> before = store.names("");

        assertThatThrownBy(new Expiry(archive, catalog, ArchiveOptions.KEEP, () -> false)::run)
                .hasMessageContaining("no longer the leader");

        assertThat(store.names("")).isEqualTo(before);
    }

    @Test
    void versionedStoreReportsExpiryOnlyWhenTheNoncurrentVersionsAreGone() throws IOException {
        store.isVersioned = true;
        addDailyBases(10);
        // An earlier release wrote this without regard to versions.
        archive.writeMarker(ClusterArchive.EXPIRED, 2);
        catalog.refreshBases();

        expire();

        assertThat(archive.bases()).hasSize(8);
        assertThat(catalog.expiredThrough()).isEqualTo(CommitTs.ZERO);
        assertThat(followerView().expiredThrough()).isEqualTo(CommitTs.ZERO);
        assertThat(followerView().notices().isVersioned()).isTrue();

        addDailyBases(1);
        expire();
        String piece = archive.fullName(piece(2).name());
        store.noncurrent
                .entrySet()
                .removeIf(old -> old.getValue() <= 10 * DAY && !old.getKey().equals(piece));
        expire();
        assertThat(catalog.expiredThrough()).as("with one version left").isEqualTo(CommitTs.ZERO);

        store.noncurrent.remove(piece);
        expire();
        assertThat(followerView().expiredThrough()).isEqualTo(new CommitTs(3));

        store.noncurrent.clear();
        expire();
        assertThat(followerView().expiredThrough()).isEqualTo(new CommitTs(4));
        assertThat(store.names("deleted/")).isEmpty();
    }

    @Test
    void incompleteBasesDoNotReplaceAnOlderOne() throws IOException {
        addDailyBases(10);
        catalog.refreshBases();
        store.delete(archive.fullName(piece(3).name()));
        new ExistenceCheck(archive, catalog).run();

        expire();

        assertThat(archive.bases()).extracting(BaseName::index).startsWith(20L, 30L);
    }

    private Catalog followerView() throws IOException {
        var follower = new Catalog(archive);
        follower.refreshBases();
        return follower;
    }

    private void expire() throws IOException {
        new Expiry(archive, catalog, ArchiveOptions.KEEP, () -> true).run();
    }

    private void addDailyBases(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            addBase((bases + 1) * DAY, (bases + 1) * DAY);
        }
    }

    /** Adds base N at index 10 N, with the log before it, a piece of its own and one that all share. */
    private void addBase(long logMillis, long storeMillis) throws IOException {
        int number = ++bases;
        store.nowMillis = storeMillis;
        archive.write(new LogName(10L * number - 9, 10L * number, null).toString(), new byte[0], random);
        for (Manifest.Piece piece : number == 1 ? List.of(piece(1), SHARED) : List.of(piece(number))) {
            archive.write(piece.name(), new byte[0], random);
        }
        var file = new Manifest.File("1.sst", List.of(piece(number), SHARED));
        var manifest = new Manifest(new StateHashes("", ""), new CommitTs(number), 0, List.of(file));
        var name = new BaseName(new Mark(10L * number, new CommitTs(number), logMillis, 0), "0".repeat(16));
        archive.write(name.toString(), manifest.encode(), random);
    }

    private static Manifest.Piece piece(int number) {
        return new Manifest.Piece("%064x".formatted(number), 0);
    }
}
