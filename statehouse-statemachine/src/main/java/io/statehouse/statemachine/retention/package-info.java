/** Removes expired values, and history according to retention policies. */
@NullMarked
package io.statehouse.statemachine.retention;

import org.jspecify.annotations.NullMarked;
