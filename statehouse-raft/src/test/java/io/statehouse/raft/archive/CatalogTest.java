package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.raft.ArchiveStatus;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CatalogTest {
    private final MemoryStore store = new MemoryStore();
    private final ClusterArchive archive = store.archive();
    private final Catalog catalog = new Catalog(archive);

    @Test
    void coverageEqualsTheSetOfUploadedIndices() {
        var random = new Random(1);
        for (int round = 0; round < 200; round++) {
            var coverage = new Coverage();
            var covered = new BitSet();
            for (int i = 0; i < 12; i++) {
                int first = random.nextInt(60);
                int last = first + random.nextInt(8);
                coverage.add(new LogName(first, last, null));
                covered.set(first, last + 1);
            }
            for (int index = -1; index < 70; index++) {
                assertThat(coverage.reach(index)).isEqualTo(covered.nextClearBit(index + 1) - 1);
            }
        }
    }

    @Test
    void newLeaderListsOnlyTheLogAfterTheNewestBase() throws IOException {
        addBase(0);
        addBase(20_000);
        for (long index = 1; index <= 20_500; index++) {
            addLog(index, index);
        }

        catalog.refreshBases();
        store.listings = 0;
        catalog.refreshLog();

        assertThat(store.listings).isEqualTo(1);
        assertThat(catalog.nextIndex(0)).isEqualTo(20_501);
        catalog.survey();
        assertThat(catalog.windows()).containsExactly(window(0, 20_500));
    }

    @Test
    void entriesAreNeededOnlyWhileTheyCanExtendTheArchive() throws IOException {
        assertThat(catalog.neededIndex(5)).as("before the first listing").isEqualTo(5);
        addBase(10);
        addLog(8, 20);
        catalog.refreshBases();
        catalog.refreshLog();

        assertThat(catalog.neededIndex(21)).isEqualTo(21);
        assertThat(catalog.neededIndex(22)).isEqualTo(Catalog.NOTHING);

        catalog.beginBase(40);
        assertThat(catalog.nextIndex(22)).isEqualTo(41);
        catalog.endBase();
        addLog(41, 50);
        catalog.refreshLog();
        assertThat(catalog.nextIndex(22)).isEqualTo(Catalog.NOTHING);
        assertThat(catalog.neededIndex(22)).as("for another member's base").isEqualTo(51);

        addBase(42);
        catalog.refreshBases();
        catalog.survey();
        assertThat(catalog.windows()).containsExactly(window(10, 20), window(42, 50));
    }

    @Test
    void surveyFindsADeletedObjectWhichIsThenUploadedAgain() throws IOException {
        addBase(0);
        String deleted = addLog(1, 5);
        addLog(6, 9);
        catalog.refreshBases();
        catalog.refreshLog();
        store.delete(deleted);

        catalog.survey();

        assertThat(catalog.nextIndex(0)).isEqualTo(1);
    }

    @Test
    void lostLogObjectIsLoggedOnceButAnExpiredOneIsNot() throws IOException {
        addBase(0);
        String expired = addLog(1, 5);
        addBase(5);
        String older = addLog(6, 9);
        addBase(9);
        addLog(10, 11);
        String recent = addLog(12, 14);
        addLog(15, 16);
        catalog.refreshBases();
        catalog.survey();
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(Catalog.class);
        logger.addAppender(log);
        try {
            archive.delete(archive.bases().getFirst().toString());
            store.delete(expired);
            catalog.refreshBases();
            catalog.survey();
            assertThat(log.list).isEmpty();

            store.delete(recent);
            catalog.confirmLog();
            catalog.confirmLog();
            store.delete(older);
            catalog.survey();
            catalog.survey();
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .extracting(ILoggingEvent::toString)
                .satisfiesExactly(
                        line -> assertThat(line).contains("WARN", "disappeared", "first=12 last=14"),
                        line -> assertThat(line).contains("WARN", "disappeared", "first=6 last=9"));
    }

    @Test
    void followerForgetsTheLogOfExpiredBases() throws IOException {
        for (long base = 0; base < 1_000; base += 10) {
            addBase(base);
            addLog(base + 1, base + 5);
            if (base >= 20) {
                archive.delete(archive.bases().getFirst().toString());
            }
            catalog.refreshBases();
            catalog.refreshLog();
        }

        assertThat(catalog.runs()).isEqualTo(2);
        assertThat(catalog.neededIndex(0)).isEqualTo(996);
    }

    @Test
    void listingThatDoesNotAdvanceIsAnError() {
        addBase(0);
        var stuck = new ObjectStore() {
            @Override
            public String location() {
                return "stuck";
            }

            @Override
            public List<Listed> list(String prefix, String after, int max) {
                return store.list(prefix, "", max);
            }

            @Override
            public void put(String name, byte[] contents) {
                store.put(name, contents);
            }

            @Override
            public byte @Nullable [] get(String name) {
                return store.get(name);
            }

            @Override
            public void delete(String name) {
                store.delete(name);
            }
        };

        assertThatThrownBy(() -> ClusterArchive.clustersIn(stuck))
                .hasMessageContaining("stuck does not list objects in order");
    }

    private void addBase(long index) {
        store.put(archive.fullName(new BaseName(mark(index), "0".repeat(16))), new byte[0]);
    }

    private String addLog(long first, long last) {
        String name = archive.fullName(new LogName(first, last, mark(last)));
        store.put(name, new byte[0]);
        return name;
    }

    private static Mark mark(long index) {
        return new Mark(index, new CommitTs(index), index, 0);
    }

    private static ArchiveStatus.Window window(long first, long last) {
        return new ArchiveStatus.Window(new CommitTs(first), first, new CommitTs(last), last);
    }
}
