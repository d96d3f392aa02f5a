package io.statehouse.statemachine;

/**
 * A caller-chosen transaction id, which is the idempotency key. It is opaque and compared as a string.
 *
 * @param owner the namespace within which the id is unique; empty = unique within the whole store
 */
public record TxnId(String value, String owner) {
    private static final String WHOLE_STORE = "";

    /** Creates a store-wide id, which has no owner. */
    public TxnId(String value) {
        this(value, WHOLE_STORE);
    }

    /** Returns this id scoped to a namespace. */
    public TxnId ownedBy(String namespace) {
        return new TxnId(value, namespace);
    }

    /** Returns this id without an owner. */
    public TxnId common() {
        return new TxnId(value);
    }

    public boolean isCommon() {
        return owner.equals(WHOLE_STORE);
    }
}
