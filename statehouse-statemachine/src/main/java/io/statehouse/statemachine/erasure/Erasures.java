package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the receipts of erasures. Thread-safe if the rows are. */
public final class Erasures {
    private final Rows rows;

    public Erasures(Rows rows) {
        this.rows = rows;
    }

    public @Nullable ErasureReceipt find(long number) {
        byte[] row = rows.get(Table.META, ErasureCodec.receiptKey(number));
        return row == null ? null : ErasureCodec.decodeReceipt(row);
    }

    /** Returns the receipts after a number, in order. */
    public List<ErasureReceipt> list(long afterNumber, int max) {
        return page(ErasureCodec.receiptsAfter(afterNumber), max, ErasureCodec::decodeReceipt);
    }

    /** Returns the erasures that finished after a commit, in the order in which they finished. */
    public List<ErasureReceipt> finishedAfter(CommitTs after, int max) {
        return page(
                ErasureCodec.finishedAfter(after),
                max,
                number -> Objects.requireNonNull(find(KeyCodec.number(number))));
    }

    /** Returns the commit at which the last erasure finished; 0 = none has. */
    public CommitTs lastFinished() {
        return new CommitTs(number(ErasureCodec.lastFinishedKey()));
    }

    /** Returns the number of the newest erasure; 0 = there is none. */
    public long lastNumber() {
        return number(ErasureCodec.countKey());
    }

    /** Returns the receipts of the running erasures, oldest first. */
    public List<ErasureReceipt> running() {
        return rows.all(Table.META, ErasureCodec.running()).stream()
                .map(row -> Objects.requireNonNull(find(ErasureCodec.numberOfRunning(row.key()))))
                .toList();
    }

    public boolean isAnyRunning() {
        return rows.first(Table.META, ErasureCodec.running()) != null;
    }

    /** Returns a test for keys whose name a running erasure is removing. Their rows may cover only part of their history. */
    public Predicate<Key> losingNames() {
        List<ErasureScope> scopes = page(
                ErasureCodec.running(),
                Integer.MAX_VALUE,
                row -> ErasureCodec.decodeWalk(row).scope());
        return key -> scopes.stream().anyMatch(scope -> scope.coversName(key));
    }

    /** Stores a receipt, and indexes it if the erasure has finished. */
    public static void save(ErasureReceipt receipt, WriteUnit unit) {
        unit.put(Table.META, ErasureCodec.receiptKey(receipt.number()), ErasureCodec.encode(receipt));
        if (receipt.isFinished()) {
            CommitTs at = receipt.finished().commitTs();
            unit.put(Table.META, ErasureCodec.finishedKey(at, receipt.number()), KeyCodec.ofNumber(receipt.number()));
            unit.put(Table.META, ErasureCodec.lastFinishedKey(), KeyCodec.ofNumber(at.value()));
        }
    }

    private long number(byte[] key) {
        byte[] row = rows.get(Table.META, key);
        return row == null ? 0 : KeyCodec.number(row);
    }

    private <T> List<T> page(KeyRange range, int max, Function<byte[], T> decode) {
        List<T> page = new ArrayList<>();
        try (Cursor cursor = rows.ascending(Table.META, range)) {
            while (page.size() < max && cursor.advance()) {
                page.add(decode.apply(cursor.value()));
            }
        }
        return page;
    }
}
