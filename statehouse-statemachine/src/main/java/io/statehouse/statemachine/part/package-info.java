/**
 * The parts of large values, which are uploaded before their commit and deleted with the last version that uses them.
 */
@NullMarked
package io.statehouse.statemachine.part;

import org.jspecify.annotations.NullMarked;
