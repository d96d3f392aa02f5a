package io.statehouse.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SmallFilesTest {
    private static final long FULL = SmallFiles.MERGE_BYTES_MAX;

    @Test
    void smallFilesBetweenFullOnesAreMerged() {
        var level = List.of(file(FULL), file(1), file(2), file(3), file(4), file(FULL));

        assertThat(SmallFiles.merges(level)).containsExactly(level.subList(1, 5));
    }

    @Test
    void aLargerFileIsNotRewrittenForAFewSmallOnes() {
        var level = List.of(file(1_000), file(1), file(1), file(1), file(1));

        assertThat(SmallFiles.merges(level)).containsExactly(level.subList(1, 5));
    }

    @Test
    void aFileThatIsBeingCompactedSplitsTheRun() {
        var level = List.of(file(1), file(1), new SmallFiles.File("busy", 1, true), file(1), file(1));

        assertThat(SmallFiles.merges(level)).isEmpty();
    }

    @Test
    void aBacklogIsMergedInBoundedSteps() {
        var merges = SmallFiles.merges(Collections.nCopies(100_000, file(1_000)));

        assertThat(merges).hasSize(100).allMatch(merge -> merge.size() == SmallFiles.MERGE_FILES_MAX);
    }

    /** A month of flushes, one every five seconds. */
    @Test
    void fileCountFollowsDataSizeAndWriteAmplificationStaysLow() {
        long flushBytes = 1_000;
        int flushes = 30 * 17_280;
        List<SmallFiles.File> level = new ArrayList<>();
        long rewritten = 0;
        int filesMax = 0;
        for (int flush = 1; flush <= flushes; flush++) {
            level.add(file(flushBytes));
            // RocksDB moves files out of level 0 eight at a time.
            for (var merge :
                    flush % 8 == 0 ? SmallFiles.merges(List.copyOf(level)) : List.<List<SmallFiles.File>>of()) {
                long bytes = merge.stream().mapToLong(SmallFiles.File::bytes).sum();
                int at = Collections.indexOfSubList(level, merge);
                level.subList(at, at + merge.size()).clear();
                level.add(at, file(bytes));
                rewritten += bytes;
            }
            filesMax = Math.max(filesMax, level.size());
        }

        assertThat(filesMax).isLessThan(60);
        assertThat(rewritten).isLessThan(12L * flushes * flushBytes);
    }

    private static SmallFiles.File file(long bytes) {
        return new SmallFiles.File("", bytes, false);
    }
}
