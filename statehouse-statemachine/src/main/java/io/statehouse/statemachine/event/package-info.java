/** The events that record changes to keys, and the commits that contain them. */
@NullMarked
package io.statehouse.statemachine.event;

import org.jspecify.annotations.NullMarked;
