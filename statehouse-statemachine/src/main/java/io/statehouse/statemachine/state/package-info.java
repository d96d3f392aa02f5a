/** Value types for the rows of the tables. */
@NullMarked
package io.statehouse.statemachine.state;

import org.jspecify.annotations.NullMarked;
