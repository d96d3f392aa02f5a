/** Verifies a store against its journal. */
@NullMarked
package io.statehouse.statemachine.proof;

import org.jspecify.annotations.NullMarked;
