package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.BulkCodec;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.StorePart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BulkCommitTest extends LargeValueSession {
    private static final int ABOVE_ORDINARY = LIMITS.transactionOperationsMax() + 1;

    private static CommitTransaction appends(int count, CommitCondition... conditions) {
        KeyOperation append = new KeyOperation.Append(KEY, JsonBytes.ofTrusted(bytes("1")));
        return new CommitTransaction(
                new TxnId("bulk"),
                Collections.nCopies(count, append),
                List.of(conditions),
                List.of(),
                CommitOrigin.NONE);
    }

    private BulkCommit stage(CommitTransaction transaction) {
        byte[] encoded = BulkCodec.encode(transaction);
        List<PartId> parts = new ArrayList<>();
        for (int from = 0; from < encoded.length; from += LIMITS.partBytes()) {
            byte[] content = Arrays.copyOfRange(encoded, from, Math.min(encoded.length, from + LIMITS.partBytes()));
            assertThat(commands.execute(new StorePart(NAMESPACE, content, "bulk", 0, "")))
                    .isEqualTo(new Reply.Done());
            parts.add(PartId.of(content));
        }
        return new BulkCommit(transaction.txnId(), NAMESPACE, parts);
    }

    @Test
    void isInvisibleUntilItIsCommittedAndThenFreesItsParts() {
        BulkCommit bulk = stage(appends(ABOVE_ORDINARY));
        assertThat(state.view().find(KEY)).isNull();

        Reply.Committed first = (Reply.Committed) commands.execute(bulk);

        assertThat(first.versions()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(contents()).isZero();
        assertThat(commands.execute(stage(appends(ABOVE_ORDINARY)))).isEqualTo(first.again());
        assertThat(contents()).isZero();
        assertThatNothingIsWrong();
    }

    @Test
    void aConflictWritesNothingAndFreesTheParts() {
        assertThat(commands.execute(stage(appends(ABOVE_ORDINARY, new CommitCondition.Exists(OTHER)))))
                .isInstanceOf(Reply.Conflict.class);

        assertThat(state.view().find(KEY)).isNull();
        assertThat(contents()).isZero();
    }

    @Test
    void abandonedPartsExpireAndTheIdStaysUsable() {
        BulkCommit abandoned = stage(appends(ABOVE_ORDINARY));

        commands.now += KEPT + 1_000;
        commands.execute(new ExpireDue());

        assertThat(contents()).isZero();
        assertThat(commands.execute(abandoned)).isEqualTo(abandoned.partsMissing());
        assertThat(commands.execute(stage(appends(ABOVE_ORDINARY)))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void hasALimitOfItsOwn() {
        int max = LIMITS.ofBulkCommits().transactionOperationsMax();

        assertThat(commands.execute(stage(appends(max + 1))))
                .isEqualTo(new Reply.LimitExceeded("transactionOperationsMax", max, max + 1));
    }

    @Test
    void aListItemMayBeInPartsFromTheNewFeatureLevelOn() {
        send(ONE, END);
        CommitTransaction commit = commit("item", new KeyOperation.Append(KEY, value(ONE, END)));

        assertThat(commands.execute(commit)).isInstanceOf(Reply.Committed.class);

        assertThat(read(KeyOperation.Append.item(KEY, 1), 1)).isEqualTo(ONE + END);
        assertThat(commit.neededLevel()).isEqualTo(FeatureLevel.ANY_VALUE_IN_PARTS);
        assertThat(commit("small", new KeyOperation.Put(KEY, value("1"))).neededLevel())
                .isEqualTo(FeatureLevel.ANY_VALUE_IN_PARTS);
        assertThatNothingIsWrong();
    }
}
