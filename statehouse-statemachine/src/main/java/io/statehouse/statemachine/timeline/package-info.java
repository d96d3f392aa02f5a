/** Creates and deletes timelines. */
@NullMarked
package io.statehouse.statemachine.timeline;

import org.jspecify.annotations.NullMarked;
