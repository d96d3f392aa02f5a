package io.statehouse.cluster.bench.core;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Stamp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;

/** Generates synthetic log entries with single-put transactions, as clients and leaders would create them. */
public final class LoggedPuts {
    public static final int VALUE_BYTES = 256;

    private static final int SALT_BYTES = 16;
    private static final String BEFORE = "{\"d\":\"";
    private static final String AFTER = "\"}";

    private final SplittableRandom random;

    /** Creates a generator that takes its ids and salts from {@code random}. */
    public LoggedPuts(SplittableRandom random) {
        this.random = random;
    }

    /**
     * Returns a JSON object of {@value #VALUE_BYTES} bytes that differs for each seed and does not compress trivially.
     */
    public static String value(int seed) {
        var text = new StringBuilder(BEFORE);
        new SplittableRandom(seed)
                .ints(VALUE_BYTES - BEFORE.length() - AFTER.length(), 'a', 'z' + 1)
                .forEach(text::appendCodePoint);
        return text.append(AFTER).toString();
    }

    /** Returns this many values in their stored form. */
    public static List<JsonBytes> values(int count) {
        return IntStream.range(0, count)
                .mapToObj(seed -> JsonBytes.ofTrusted(value(seed).getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    /**
     * Returns one log entry.
     *
     * @param millis the time of its requests and of its stamp
     * @param number the leader's sequence number for it
     */
    public LoggedBatch batch(long millis, long number, List<KeyOperation.Put> puts) {
        List<Command> commands = new ArrayList<>();
        for (KeyOperation.Put put : puts) {
            commands.add(new CommitTransaction(id(millis), List.of(put), List.of(), List.of(), CommitOrigin.NONE));
        }
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new LoggedBatch(new Stamp(millis, salt), 1, number, commands);
    }

    /** Returns a version 7 UUID, as clients generate. */
    TxnId id(long millis) {
        long high = millis << 16 | 0x7000 | random.nextInt(1 << 12);
        return new TxnId(new UUID(high, Long.MIN_VALUE | random.nextLong() >>> 16).toString());
    }
}
