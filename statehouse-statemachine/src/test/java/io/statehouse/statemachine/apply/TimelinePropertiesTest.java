package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.part.PartUploads;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Replicas agree on timelines, and what was deleted gives its space back. */
class TimelinePropertiesTest {
    private static final int LOGS = RandomSeed.cases(4);
    private static final int BATCHES = 150;
    private static final int COMMANDS_MAX = 5;

    private final Random random = RandomSeed.random(TimelinePropertiesTest.class);

    /** Half of the logs have large values on their timelines. */
    private RandomLog log(int number) {
        return number % 2 == 0 ? new RandomLog(random).withErasures() : new RandomLog(random, RandomParts.NAMESPACE);
    }

    @Test
    void aReplicaThatIsStartedAnewAfterEachBatchDecidesAsOneThatNeverStops() {
        for (int log = 0; log < LOGS; log++) {
            RandomLog source = log(log);
            TreeStore store = new TreeStore();
            TreeStore restarted = new TreeStore();
            StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
            NaiveState model = ModelComparison.model(state);
            for (int index = 0; index < BATCHES; index++) {
                LoggedBatch batch = source.batch(1 + random.nextInt(COMMANDS_MAX));
                LogPosition position = new LogPosition(1, index);
                List<Reply> replies = state.execute(position, batch);
                // Not closed, as after a crash: what was in memory only is gone.
                StateMachine cold = StateMachine.open(restarted, RandomLog.LIMITS);
                assertThat(cold.execute(position, batch)).isEqualTo(replies);
                assertThat(model.execute(batch)).isEqualTo(replies);
                assertThat(cold.digest()).isEqualTo(state.digest());
            }
            assertThat(StoreDump.of(restarted)).isEqualTo(StoreDump.of(store));
            new ModelComparison(model, state, random).compareAll(source.ids());
            assertThat(Rebuild.run(store, new TreeStore()).isSame()).isTrue();
        }
    }

    @Test
    void nothingIsLeftToDoOnceADeletedTimelineIsErased() {
        for (int log = 0; log < LOGS; log++) {
            RandomLog source = log(log);
            TreeStore store = new TreeStore();
            StateMachine state = StateMachine.open(store, RandomLog.LIMITS);
            for (int index = 0; index < BATCHES; index++) {
                state.execute(new LogPosition(1, index), source.batch(COMMANDS_MAX));
            }
            finish(state, state.logWallMillis());
            int living;
            do {
                // A timeline that ends meanwhile keeps its parts for as long again.
                living = Timelines.all(store).size();
                finish(state, state.logWallMillis() + PartUploads.KEPT.toMillis());
            } while (Timelines.all(store).size() < living);
            state.close();
            assertThat(timelinesWithVersions(store))
                    .allSatisfy(timeline -> assertThat(
                                    timeline.equals(TimelineId.MAIN) || Timelines.find(store, timeline) != null)
                            .isTrue());
            assertThat(partsWithoutVersion(store)).isEmpty();
        }
    }

    private static void finish(StateMachine state, long wallMillis) {
        int ticks = 0;
        do {
            assertThat(ticks++).isLessThan(BATCHES);
            state.execute(
                    new LogPosition(1, state.applied().index() + 1),
                    new LoggedBatch(new Stamp(wallMillis, new byte[16]), 1, 1, List.of(new RetainDue())));
        } while (state.isRetentionDue(wallMillis));
    }

    private static List<PartId> partsWithoutVersion(TreeStore store) {
        List<PartId> parts = new ArrayList<>();
        try (Cursor cursor = store.ascending(Table.READERS, PartCodec.allContents())) {
            while (cursor.advance()) {
                PartCodec.Place place = PartCodec.placeOf(cursor.key());
                if (store.first(Table.READERS, place.uses()) == null) {
                    parts.add(place.part());
                }
            }
        }
        return parts;
    }

    private static Set<TimelineId> timelinesWithVersions(TreeStore store) {
        Set<TimelineId> timelines = new HashSet<>();
        try (Cursor uses = store.ascending(Table.READERS, PartCodec.allUses())) {
            while (uses.advance()) {
                int version = PartCodec.placeOf(uses.key()).ofContent().length;
                timelines.add(KeyCodec.timelineOf(Arrays.copyOfRange(uses.key(), version, uses.key().length)));
            }
        }
        for (Table table : List.of(Table.VERSIONS, Table.HEADS)) {
            try (Cursor cursor = store.ascending(table, KeyRange.all())) {
                while (cursor.advance()) {
                    timelines.add(KeyCodec.timelineOf(cursor.key()));
                }
            }
        }
        return timelines;
    }
}
