/** The stored formats of daily totals, the index of runs and the log of calls. */
@NullMarked
package io.statehouse.node.agent.totals;

import org.jspecify.annotations.NullMarked;
