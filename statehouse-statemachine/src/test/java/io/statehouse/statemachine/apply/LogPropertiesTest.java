package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What must hold for any log at all. */
class LogPropertiesTest {
    private static final int LOGS_ON_DISK = RandomSeed.cases(2);
    private static final int BATCHES = 60;
    private static final int COMMANDS_MAX = 6;

    private final Random random = RandomSeed.random(LogPropertiesTest.class);

    @TempDir
    Path directory;

    @Test
    void theSameLogMakesTheSameStateOnDiskInMemoryAndInTheModel() {
        for (int log = 0; log < LOGS_ON_DISK; log++) {
            RandomLog source = new RandomLog(random).withErasures();
            try (RocksStore disk = RocksStore.open(directory.resolve("same" + log));
                    TreeStore memory = new TreeStore()) {
                StateMachine onDisk = StateMachine.open(disk, RandomLog.LIMITS);
                StateMachine inMemory = StateMachine.open(memory, RandomLog.LIMITS);
                NaiveState model = ModelComparison.model(inMemory);
                for (int index = 0; index < BATCHES; index++) {
                    LoggedBatch batch = source.batch(1 + random.nextInt(COMMANDS_MAX));
                    List<Reply> replies = inMemory.execute(new LogPosition(1, index), batch);
                    List<Reply> wanted = model.execute(batch);

                    assertThat(onDisk.execute(new LogPosition(1, index), batch)).isEqualTo(wanted);
                    assertThat(replies).isEqualTo(wanted);
                }

                assertThat(onDisk.digest()).isEqualTo(inMemory.digest());
                assertThat(onDisk.chainHash()).isEqualTo(inMemory.chainHash());
                assertThat(StoreDump.of(disk)).isEqualTo(StoreDump.of(memory));
                for (StateMachine state : List.of(onDisk, inMemory)) {
                    new ModelComparison(model, state, random).compareAll(source.ids());
                }
            }
        }
    }

    @Test
    void aBatchIsTheSameAfterTheLog() {
        RandomLog source = new RandomLog(random).withErasures();
        for (int made = 0; made < 2_000; made++) {
            LoggedBatch batch = source.batch(1 + random.nextInt(COMMANDS_MAX));

            LoggedBatch read = LogCodec.decode(ByteBuffer.wrap(LogCodec.encode(batch)));

            assertThat(read.commands()).isEqualTo(batch.commands());
            assertThat(read.stamp().salt()).isEqualTo(batch.stamp().salt());
            assertThat(read.stamp().proposedWallMillis())
                    .isEqualTo(batch.stamp().proposedWallMillis());
            assertThat(read.proposerId()).isEqualTo(batch.proposerId());
            assertThat(read.batchId()).isEqualTo(batch.batchId());
        }
    }
}
