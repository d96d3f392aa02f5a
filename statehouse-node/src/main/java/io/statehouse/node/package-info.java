/** The statehoused daemon, which creates the long-lived components in start order and closes them in reverse. */
@NullMarked
package io.statehouse.node;

import org.jspecify.annotations.NullMarked;
