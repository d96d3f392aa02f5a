package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.Key;

/** One step of a transaction on lists. Steps run in order, and a read sees the transaction's own earlier appends. */
public sealed interface Step {
    Key list();

    /** Appends an element, which is unique within its list. */
    record AppendElement(Key list, long element) implements Step {}

    /** Reads a whole list. */
    record ReadList(Key list) implements Step {}
}
