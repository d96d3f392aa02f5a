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

/** Makes entries of a log that never was: transactions of one put each, as clients and leaders would have made them. */
public final class LoggedPuts {
    public static final int VALUE_BYTES = 256;

    private static final int SALT_BYTES = 16;
    private static final String BEFORE = "{\"d\":\"";
    private static final String AFTER = "\"}";

    private final SplittableRandom random;

    /** The chance that ids and salts come from. */
    public LoggedPuts(SplittableRandom random) {
        this.random = random;
    }

    /** A JSON object of {@value #VALUE_BYTES} bytes, another one for each seed, none of which compresses to nothing. */
    public static String value(int seed) {
        var text = new StringBuilder(BEFORE);
        new SplittableRandom(seed)
                .ints(VALUE_BYTES - BEFORE.length() - AFTER.length(), 'a', 'z' + 1)
                .forEach(text::appendCodePoint);
        return text.append(AFTER).toString();
    }

    /** So many of them, as they are stored. */
    public static List<JsonBytes> values(int count) {
        return IntStream.range(0, count)
                .mapToObj(seed -> JsonBytes.ofTrusted(value(seed).getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    /**
     * One entry.
     *
     * @param millis when all of it was asked for and stamped
     * @param number its number in the order in which its leader made entries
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

    /** A UUID of version 7, as clients make them. */
    TxnId id(long millis) {
        long high = millis << 16 | 0x7000 | random.nextInt(1 << 12);
        return new TxnId(new UUID(high, Long.MIN_VALUE | random.nextLong() >>> 16).toString());
    }
}
