/** Turns events into rows without making decisions. */
@NullMarked
package io.statehouse.statemachine.project;

import org.jspecify.annotations.NullMarked;
