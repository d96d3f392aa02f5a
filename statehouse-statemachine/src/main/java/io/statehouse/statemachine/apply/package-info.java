/** Applies log entries in order, turning each command into a decision, events, rows and a reply. */
@NullMarked
package io.statehouse.statemachine.apply;

import org.jspecify.annotations.NullMarked;
