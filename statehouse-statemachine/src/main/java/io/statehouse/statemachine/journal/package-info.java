/** The ordered history of commits, with its indexes and hash chain. */
@NullMarked
package io.statehouse.statemachine.journal;

import org.jspecify.annotations.NullMarked;
