package io.statehouse.statemachine.event;

import java.util.List;

/**
 * The parts of a stored event that serve only its verification.
 *
 * @param salt of the value commitments
 * @param nonce empty below feature level 11
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; the arrays are never modified
public record EventSeal(byte[] salt, byte[] nonce, List<Voucher> vouchers) {
    public EventSeal {
        vouchers = List.copyOf(vouchers);
    }

    public boolean hasNonce() {
        return nonce.length > 0;
    }
}
