/** Estimates of disk use. They differ between replicas, so apply never reads them. */
@NullMarked
package io.statehouse.statemachine.space;

import org.jspecify.annotations.NullMarked;
