package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.MeteredStore;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A store at the latest feature level, with the commands and checks that tests of erasure share. */
final class ErasureSession {
    static final String NAMESPACE = "shop";
    static final Agent ADA = new Agent(NAMESPACE, "ada");
    static final Agent BOB = new Agent(NAMESPACE, "bob");

    final MeteredStore store = new MeteredStore(new TreeStore());
    final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    final CoreCommands commands = new CoreCommands(state);
    private int ids;

    ErasureSession() {
        this(FeatureLevel.LATEST);
    }

    ErasureSession(int featureLevel) {
        commands.execute(new RaiseFeatureLevel(featureLevel));
    }

    CommitTs commit(CommitOrigin origin, List<RecordedRead> reads, KeyOperation... operations) {
        var commit = new CommitTransaction(new TxnId("commit-" + ids++), List.of(operations), List.of(), reads, origin);
        return ((Reply.Committed) commands.execute(commit)).commitTs();
    }

    CommitTs put(Key key, String text) {
        return commit(CommitOrigin.NONE, List.of(), new KeyOperation.Put(key, CoreCommands.json(text)));
    }

    /** Takes the first step only. */
    long begin(boolean withNames, ErasureTarget... targets) {
        var erase = new Erase(
                new TxnId("erase-" + ids++), new ErasureScope(NAMESPACE, List.of(targets), withNames), "test", "ops");
        return ((Reply.Committed) commands.execute(erase)).versions().getFirst();
    }

    ErasureReceipt erase(boolean withNames, ErasureTarget... targets) {
        long number = begin(withNames, targets);
        finish();
        assertConsistent(store);
        return Objects.requireNonNull(state.erasures().find(number));
    }

    void finish() {
        for (int ticks = 0; state.erasures().isAnyRunning(); ticks++) {
            assertThat(ticks).isLessThan(1_000);
            commands.execute(new RetainDue());
        }
    }

    @Nullable
    JsonBytes value(Key key) {
        StoredEntry entry = state.view().find(key);
        return entry == null ? null : entry.value();
    }

    /** Returns the tables that have a text in a key or value. */
    static Set<Table> tablesWith(Store store, String text) {
        return tablesWith(store, text.getBytes(StandardCharsets.UTF_8));
    }

    static Set<Table> tablesWith(Store store, byte[] bytes) {
        String wanted = new String(bytes, StandardCharsets.ISO_8859_1);
        Set<Table> found = EnumSet.noneOf(Table.class);
        for (Table table : Table.values()) {
            for (Row row : store.all(table, KeyRange.all())) {
                if (new String(KeyCodec.concat(row.key(), row.value()), StandardCharsets.ISO_8859_1).contains(wanted)) {
                    found.add(table);
                }
            }
        }
        return found;
    }

    static Verification.Verdict verify(Store store) {
        try (Verification verification = Verification.begin(store.snapshot(), CommitTs.ZERO)) {
            Verification.Verdict verdict = null;
            while (verdict == null) {
                verdict = verification.next(10_000).verdict();
            }
            return verdict;
        }
    }

    static void assertConsistent(Store store) {
        Verification.Verdict verdict = verify(store);
        assertThat(verdict.isIntact())
                .as("commit %s: %s", verdict.firstBad(), verdict.reason())
                .isTrue();
        Rebuild.Outcome rebuilt = Rebuild.run(store, new TreeStore());
        assertThat(rebuilt.isSame()).as("%s", rebuilt).isTrue();
    }

    static TreeStore copy(Store from) {
        TreeStore copy = new TreeStore();
        try (WriteUnit unit = new WriteUnit(copy)) {
            for (Table table : Table.values()) {
                from.all(table, KeyRange.all()).forEach(row -> unit.put(table, row.key(), row.value()));
            }
            copy.write(unit);
        }
        return copy;
    }
}
