package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.ValueInPartsException;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.StorePart;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.StoreDump;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class LargeValueTest extends LargeValueSession {
    @Test
    void aCommitRefersToPartsThatCameBeforeAndHistoryHasThemAll() {
        send(ONE, TWO, END);

        assertThat(put(KEY, ONE, TWO, END)).isInstanceOf(Reply.Committed.class);
        send(ONE, END);
        assertThat(put(KEY, ONE, END)).isInstanceOf(Reply.Committed.class);

        assertThat(read(KEY, 1)).isEqualTo(ONE + TWO + END);
        assertThat(read(KEY, 2)).isEqualTo(ONE + END);
        assertThat(contents()).isEqualTo(3);
        assertThatNothingIsWrong();
    }

    @Test
    void withoutItsPartsACommitIsRefusedAndMayBeRepeatedUnderItsId() {
        send(ONE);
        CommitTransaction commit = commit("t", new KeyOperation.Put(KEY, value(ONE, END)));

        assertThat(commands.execute(commit)).isEqualTo(new Reply.PartsMissing(KEY));
        assertThat(state.view().find(KEY)).isNull();
        send(END);
        Reply first = commands.execute(commit);

        assertThat(first).isInstanceOf(Reply.Committed.class);
        assertThat(commands.execute(commit)).isEqualTo(((Reply.Committed) first).again());
    }

    @Test
    void aPartOfAnotherNamespaceIsNone() {
        send(ONE, END);

        assertThat(commands.execute(
                        commit("t", new KeyOperation.Put(new Agent("else", "ada").key("k"), value(ONE, END)))))
                .isInstanceOf(Reply.PartsMissing.class);
    }

    @Test
    void whoRepeatsACommitGetsItsAnswerThoughThePartsAreGone() {
        retain(new RetentionLimits(0, 0, 1));
        send(ONE, END);
        CommitTransaction commit = commit("t", new KeyOperation.Put(KEY, value(ONE, END)));
        Reply first = commands.execute(commit);
        commands.put(KEY, "small");
        settle();
        assertThat(contents()).isZero();

        assertThat(commands.execute(commit)).isEqualTo(((Reply.Committed) first).again());
        assertThat(commands.execute(commit("t", new KeyOperation.Put(KEY, value(ONE, TWO)))))
                .isEqualTo(new Reply.IdReused());
    }

    @Test
    void retentionLetsGoOfAPartWithTheLastVersionThatHasIt() {
        retain(new RetentionLimits(0, 0, 1));
        send(ONE, TWO, END);
        put(KEY, ONE, TWO, END);
        put(OTHER, ONE, END);
        commands.put(KEY, "small");
        settle();

        assertThat(contents()).isEqualTo(2);
        assertThat(read(OTHER, 1)).isEqualTo(ONE + END);
        assertThatNothingIsWrong();
        commands.write("d", new KeyOperation.Delete(OTHER));
        settle();
        assertThat(contents()).isZero();
        assertThatNothingIsWrong();
    }

    @Test
    void thePartsOfADeletedTimelineGoWhereNoNamespaceHasAPolicy() {
        Reply made = commands.execute(new CreateTimeline(
                new TxnId("try"),
                KEY.agent().namespace(),
                "try",
                new CreateTimeline.Fork(TimelineId.MAIN, null),
                0,
                false,
                CommitOrigin.NONE));
        TimelineId tried =
                new TimelineId(((Reply.Committed) made).versions().getFirst().intValue());
        send(ONE, END);
        assertThat(put(new Agent(tried, KEY.agent().namespace(), "ada").key("k"), ONE, END))
                .isInstanceOf(Reply.Committed.class);
        commands.execute(new DeleteTimeline(new TxnId("gone"), KEY.agent().namespace(), tried, CommitOrigin.NONE));

        settle();

        assertThat(contents()).isZero();
    }

    @Test
    void aTouchedValueHasItsPartsTwice() {
        retain(new RetentionLimits(0, 0, 1));
        send(ONE, END);
        put(KEY, ONE, END);
        commands.write("touch", new KeyOperation.Touch(KEY, new Lifetime.Lasting(1_000_000)));
        settle();

        assertThat(read(KEY, 2)).isEqualTo(ONE + END);
        assertThatNothingIsWrong();
    }

    @Test
    void aLargeValueIsNotEditedAndItsTextIsNotReadByMistake() {
        send(ONE, END);
        put(KEY, ONE, END);

        Reply reply = commands.execute(
                commit("e", new KeyOperation.Edit(KEY, KeyOperation.Change.MERGE_PATCH, CoreCommands.json("x"))));

        assertThat(reply)
                .isInstanceOfSatisfying(
                        Reply.NotApplicable.class,
                        edit -> assertThat(edit.reason())
                                .isEqualTo("the value has 20 bytes; edits take values of up to 64"));
        assertThatThrownBy(() -> valueOf(KEY, 1).utf8()).isInstanceOf(ValueInPartsException.class);
    }

    @Test
    void aQuotaCountsTheWholeValue() {
        commands.execute(new SetQuota(new TxnId("q"), NAMESPACE, new Quota(100, 0, 0)));
        commands.execute(new RetainDue());
        String[] seven = {ONE, TWO, TWO, TWO, TWO, TWO, END};
        send(seven);

        assertThat(put(KEY, seven))
                .isInstanceOfSatisfying(
                        Reply.LimitExceeded.class,
                        exceeded -> assertThat(exceeded.limit()).isEqualTo(Limits.BYTES_QUOTA));
        assertThat(put(KEY, ONE, END)).isInstanceOf(Reply.Committed.class);
        assertThat(state.usage(NAMESPACE).bytes()).isBetween(20L, 100L);
        commands.write("d", new KeyOperation.Delete(KEY));
        assertThat(state.usage(NAMESPACE).bytes()).isZero();
    }

    @Test
    void limitsAreNamedAndChangeNothing() {
        assertThat(commands.execute(new StorePart(NAMESPACE, new byte[17])))
                .isEqualTo(new Reply.LimitExceeded("partBytes", 16, 17));
        assertThat(commands.execute(large(4_097)))
                .isEqualTo(new Reply.LimitExceeded("largeValueBytesMax", 4_096, 4_097));
        assertThat(commands.execute(large(0))).isEqualTo(new Reply.Invalid("parts", "the value is empty"));
        assertThat(commands.execute(large(33)))
                .isEqualTo(new Reply.Invalid("parts", "33 bytes are 3 parts of 16, not 2"));
        assertThat(contents()).isZero();
    }

    @Test
    void partsOfAVersionThatIsGoneStayForWhoeverReadsThem() {
        retain(new RetentionLimits(0, 0, 1));
        send(ONE, END);
        put(KEY, ONE, END);
        LargeValue read = valueOf(KEY, 1).parts();
        commands.put(KEY, "small");
        commands.now += Limits.RETENTION_GRACE.toMillis();
        retainDue();
        commands.now += KEPT - 1;
        retainDue();

        assertThat(read.parts())
                .allSatisfy(part -> assertThat(state.part(NAMESPACE, part)).isNotNull());
        assertThatNothingIsWrong();
        commands.now += 1;
        retainDue();
        assertThat(contents()).isZero();
    }

    @Test
    void whatManyPartsCostIsBoundedInATransaction() {
        StateMachine wide = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        CoreCommands writer = new CoreCommands(wide);
        byte[] part = new byte[Limits.DEFAULT.partBytes()];
        writer.execute(new StorePart(NAMESPACE, part));
        JsonBytes largest = JsonBytes.of(
                new LargeValue(Limits.DEFAULT.largeValueBytesMax(), Collections.nCopies(256, PartId.of(part))));
        List<KeyOperation> touches = new ArrayList<>();
        for (int key = 0; key < 40; key++) {
            Key large = KEY.agent().key("k" + key);
            writer.write("put-" + key, new KeyOperation.Put(large, largest));
            touches.add(new KeyOperation.Touch(large, new Lifetime.Unbounded()));
        }

        Reply reply =
                writer.execute(new CommitTransaction(new TxnId("t"), touches, List.of(), List.of(), CommitOrigin.NONE));

        assertThat(reply)
                .isInstanceOfSatisfying(
                        Reply.LimitExceeded.class,
                        exceeded -> assertThat(exceeded.limit()).isEqualTo("editWorkBytesMax"));
    }

    @Test
    void theStoreIsMadeAgainFromItsJournalAndParts() {
        send(ONE, TWO, END);
        put(KEY, ONE, TWO, END);
        send(TWO);
        Store made = new TreeStore();

        assertThat(Rebuild.run(store, made).isSame()).isTrue();
        assertThat(StoreDump.of(made)).isEqualTo(StoreDump.of(store));
    }

    @Test
    void aStoreThatIsTakenBackHasNoPartsOfLaterCommits() {
        send(ONE, END);
        put(KEY, ONE, END);
        SortedMap<String, String> then = StoreDump.of(store);
        send(TWO);
        put(KEY, ONE, TWO, END);
        state.close();

        Rewind.run(store, new CommitTs(1));

        assertThat(StoreDump.of(store)).isEqualTo(then);
    }

    @Test
    void aPartThatIsMissingOrAnotherIsFound() {
        send(ONE, TWO, END);
        commands.put(KEY, "small");
        put(KEY, ONE, TWO, END);
        byte[] place = new PartCodec.Place(NAMESPACE, PartId.of(bytes(TWO))).ofContent();

        change(unit -> unit.put(Table.READERS, place, bytes(ONE)));
        assertThat(verdict().reason()).isEqualTo("a part of a large value is inconsistent with its hash");
        change(unit -> unit.delete(Table.READERS, place));
        assertThat(verdict().reason()).isEqualTo("a part of a large value is missing");
        assertThat(verdict().firstBad()).isEqualTo(new CommitTs(2));
    }
}
