/** Stores the reply to each transaction id, so that a retry is answered without being applied again. */
@NullMarked
package io.statehouse.statemachine.ledger;

import org.jspecify.annotations.NullMarked;
