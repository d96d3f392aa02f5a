package io.statehouse.node.erasure;

import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.List;

/** A write that replaces the current version of a key, so that an erasure can remove that version and leave the key. */
record Blanking(Key key, StoredEntry current, JsonBytes blank) {
    /** Returns commits that apply the writes if their keys are unchanged. */
    static List<CommitTransaction> commits(List<Blanking> all) {
        List<CommitTransaction> commits = new ArrayList<>();
        for (int from = 0; from < all.size(); from += ReservationVersions.BLANKED_PER_COMMIT) {
            List<KeyOperation> puts = new ArrayList<>();
            List<CommitCondition> unchanged = new ArrayList<>();
            // Another plan gets another id only if it blanks other versions.
            var identity = new StringBuilder();
            for (Blanking one :
                    all.subList(from, Math.min(all.size(), from + ReservationVersions.BLANKED_PER_COMMIT))) {
                puts.add(new KeyOperation.Put(one.key, one.blank, PastViews.lifetime(one.current)));
                unchanged.add(new CommitCondition.VersionEquals(one.key, one.current.version()));
                identity.append(one.key).append(one.current.commitTs());
            }
            commits.add(new CommitTransaction(
                    ReservationVersions.idOf(identity.toString()), puts, unchanged, List.of(), CommitOrigin.NONE));
        }
        return commits;
    }
}
