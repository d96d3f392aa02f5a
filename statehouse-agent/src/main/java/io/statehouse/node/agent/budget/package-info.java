/** Budgets that limit spending: amounts are reserved before a call and settled after it. */
@NullMarked
package io.statehouse.node.agent.budget;

import org.jspecify.annotations.NullMarked;
