package io.statehouse.node.service;

import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.PartId;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Reads the first bytes of values, including values that are stored in parts. */
public final class ValueStarts {
    private static final byte[] NOTHING = new byte[0];

    private final ReplicatedLog log;
    private final boolean isAcrossParts;

    /** How many more values in parts may be read, or null if there is no limit. */
    private final @Nullable AtomicInteger partsLeft;

    public ValueStarts(ReplicatedLog log) {
        this(log, null, false);
    }

    private ValueStarts(ReplicatedLog log, @Nullable AtomicInteger partsLeft, boolean isAcrossParts) {
        this.isAcrossParts = isAcrossParts;
        this.log = log;
        this.partsLeft = partsLeft;
    }

    /** Returns a reader for one listing. It reads at most this many values in parts, and returns no bytes of later ones. */
    public ValueStarts atMost(int parts) {
        return new ValueStarts(log, new AtomicInteger(parts), isAcrossParts);
    }

    /** Returns a reader that continues after the first part of a value, where others stop. */
    public ValueStarts acrossParts() {
        return new ValueStarts(log, partsLeft, true);
    }

    /** Returns up to {@code bytesMax} bytes from the start of a value's text. */
    public byte[] of(String namespace, JsonBytes value, long bytesMax) {
        if (bytesMax == 0 || (value.isInParts() && partsLeft != null && partsLeft.getAndDecrement() <= 0)) {
            return NOTHING;
        }
        if (!value.isInParts()) {
            return Arrays.copyOf(value.utf8(), (int) Math.min(value.size(), bytesMax));
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (PartId id : value.parts().parts()) {
            byte[] part = part(namespace, id);
            text.write(part, 0, (int) Math.min(part.length, bytesMax - text.size()));
            if (!isAcrossParts || part.length == 0 || text.size() == bytesMax) {
                break;
            }
        }
        return text.toByteArray();
    }

    /** Returns no bytes if retention has removed the value since it was found. May be called inside another query. */
    private byte[] part(String namespace, PartId part) {
        return log.query(machine -> Optional.ofNullable(machine.part(namespace, part)))
                .orElse(NOTHING);
    }
}
