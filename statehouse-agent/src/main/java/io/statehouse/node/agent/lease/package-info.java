/** Leases and their queues of waiters. */
@NullMarked
package io.statehouse.node.agent.lease;

import org.jspecify.annotations.NullMarked;
