/**
 * Checkers for the agent layer and timelines: ordered events, fencing leases, tool calls with one executor, single-use
 * approvals, budget limits and atomic merges.
 */
@NullMarked
package io.statehouse.cluster.check.agent;

import org.jspecify.annotations.NullMarked;
