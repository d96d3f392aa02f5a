/** Rebuilds a store from its journal or rewinds it to an earlier commit. */
@NullMarked
package io.statehouse.statemachine.rebuild;

import org.jspecify.annotations.NullMarked;
