/** Turns a command and the current state into a decision, without writing anything. */
@NullMarked
package io.statehouse.statemachine.decide;

import org.jspecify.annotations.NullMarked;
