package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Commands that make and delete the timelines of one namespace, for {@link RandomLog}. */
final class RandomTimelines {
    private final Random random;
    private final String home;

    /** The numbers of the timelines that there probably are. */
    private final List<TimelineId> timelines = new ArrayList<>();

    private int timelinesMade;

    RandomTimelines(Random random, String home) {
        this.random = random;
        this.home = home;
    }

    /** @param commands how many the log has so far */
    Command command(int commands) {
        TxnId id = new TxnId("timeline-" + commands);
        if (!timelines.isEmpty() && random.nextInt(3) == 0) {
            TimelineId gone =
                    random.nextInt(10) == 0 ? TimelineId.MAIN : timelines.remove(random.nextInt(timelines.size()));
            return new DeleteTimeline(id, home, gone, CommitOrigin.NONE);
        }
        TimelineId parent = any();
        if (random.nextInt(3) == 0) {
            // It may be refused, and then the next one gets its number.
            CommitTs at = new CommitTs(random.nextInt(commands / 2 + 1));
            return new CreateTimeline(
                    id,
                    random.nextInt(5) == 0 ? RandomLog.HOSTILE.get(random.nextInt(4)) : home,
                    random.nextInt(10) == 0 ? "main" : "t" + random.nextInt(9),
                    new CreateTimeline.Fork(parent, at),
                    RandomLog.rule(random, 9 * RandomLog.BATCH_MILLIS_MAX),
                    false,
                    CommitOrigin.NONE);
        }
        timelinesMade++;
        timelines.add(new TimelineId(timelinesMade));
        return new CreateTimeline(
                id,
                home,
                "made" + timelinesMade,
                new CreateTimeline.Fork(parent, null),
                random.nextInt(5) == 0 ? 1 + random.nextInt(30 * RandomLog.BATCH_MILLIS_MAX) : 0,
                random.nextInt(5) == 0,
                CommitOrigin.NONE);
    }

    TimelineId any() {
        return timelines.isEmpty() || random.nextInt(3) == 0
                ? TimelineId.MAIN
                : timelines.get(random.nextInt(timelines.size()));
    }
}
