/** The commands that the Raft log carries, and their replies. */
@NullMarked
package io.statehouse.statemachine.command;

import org.jspecify.annotations.NullMarked;
