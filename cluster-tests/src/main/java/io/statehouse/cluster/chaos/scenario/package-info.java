/**
 * The building blocks of a case: its cluster's shape, its fault plan, and the scene in which the plan runs.
 *
 * <p>Injecting a {@link io.statehouse.cluster.chaos.scenario.Fault} into a {@link
 * io.statehouse.cluster.chaos.scenario.Scene} returns a {@link io.statehouse.cluster.chaos.scenario.Harm}, which
 * provides evidence of the fault and heals it. A {@link io.statehouse.cluster.chaos.scenario.Plan} injects faults until
 * the scene ends.
 */
@NullMarked
package io.statehouse.cluster.chaos.scenario;

import org.jspecify.annotations.NullMarked;
