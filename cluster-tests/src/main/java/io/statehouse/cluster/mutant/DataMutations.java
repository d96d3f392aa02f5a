package io.statehouse.cluster.mutant;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Mutations of erasure and the archive. */
final class DataMutations {
    private DataMutations() {}

    static final List<Mutation> ALL = List.of(
            new Mutation(
                    "M22",
                    "an erasure skips every timeline except main",
                    List.of(new Change(
                            "io.statehouse.statemachine.erasure.ErasureStep",
                            "nextTimeline",
                            (self, arguments, original) -> Integer.MAX_VALUE)),
                    Trap.inTest(
                            "io.statehouse.statemachine.apply.ErasureTest",
                            "removesEveryCopyOfValuesAndLabelsOnAllTimelines")),
            new Mutation(
                    "M23",
                    "a disk is reported clean without a compaction",
                    List.of(new Change(
                            "io.statehouse.statemachine.storage.Scrub",
                            "compact",
                            (self, arguments, original) -> true)),
                    Trap.inTest(
                            "io.statehouse.raft.server.ScrubberTest",
                            "namesAndValuesLeaveEveryFileAndTheMemberRestarts")),
            new Mutation(
                    "M24",
                    "a restore ignores the archived erasures",
                    List.of(new Change(
                            "io.statehouse.raft.archive.ErasureObjects",
                            "read",
                            (self, arguments, original) -> List.of())),
                    Trap.inTest(
                            "io.statehouse.raft.server.ArchiveErasureTest",
                            "restoreToAnEarlierPointAppliesTheErasure")),
            new Mutation(
                    "M25",
                    "log entries are purged before they are archived",
                    List.of(new Change(
                            "io.statehouse.raft.apply.PurgeRule", "purgeIndex", DataMutations::ignoreArchiveHold)),
                    Trap.inTest(
                            "io.statehouse.raft.server.ArchiveFailureTest",
                            "followersKeepUnarchivedEntriesSoAnOutageAndAFailoverLeaveNoGap")));

    /** Both overloads are intercepted; only the one with five parameters takes the archive's oldest entry. */
    private static @Nullable Object ignoreArchiveHold(
            @Nullable Object self, @Nullable Object[] arguments, Original original) throws Throwable {
        if (arguments.length == 5) {
            arguments[3] = Long.MAX_VALUE;
        }
        return original.call(arguments);
    }
}
