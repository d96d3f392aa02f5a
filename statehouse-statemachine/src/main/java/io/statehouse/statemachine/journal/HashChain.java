package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.EventSeal;
import io.statehouse.statemachine.event.Voucher;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tamper evidence: each commit's hash covers its event and, through the previous hash, all earlier ones.
 *
 * <p>From feature level 11, an event has a nonce that enters both the chain and the digest. An erasure discards it, after which
 * neither can confirm a guess of the erased data.
 */
public final class HashChain {
    private static final int SALT_BYTES = 16;

    private HashChain() {}

    /** Returns the salt and nonce of a commit. They reveal nothing about each other, or about other commits of the batch. */
    public static EventSeal seal(byte[] batchSalt, CommitTs commitTs, int featureLevel, List<Voucher> vouchers) {
        byte[] random = Sha256.of(batchSalt, KeyCodec.ofNumber(commitTs.value()));
        int end = featureLevel >= FeatureLevel.ERASURE ? random.length : SALT_BYTES;
        return new EventSeal(Arrays.copyOf(random, SALT_BYTES), Arrays.copyOfRange(random, SALT_BYTES, end), vouchers);
    }

    /** Returns the chain hash of an original event. */
    public static byte[] next(byte[] before, byte[] event, boolean hasNonce) {
        return Sha256.of(before, hasNonce ? Sha256.of(event) : event);
    }

    /**
     * Returns the amount that a commit adds to the running digest.
     *
     * @param rows the sum of its version rows
     */
    public static StateDigest increment(StateDigest rows, byte[] nonce) {
        return nonce.length == 0 ? rows : StateDigest.EMPTY.plus(nonce, rows.toBytes());
    }

    /**
     * Returns the hash that vouches for a rewritten row.
     *
     * @param before supplies the previous chain hash, which only a commit from before feature level 11 needs
     */
    public static byte[] voucher(JournalRecord rewritten, Supplier<byte[]> before) {
        byte[] link = rewritten.isLegacy() ? before.get() : rewritten.originalEventHash();
        return Sha256.of(link, rewritten.event(), rewritten.chainHash());
    }
}
