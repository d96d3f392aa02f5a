/** Approvals that agents request, operators decide and transactions consume. */
@NullMarked
package io.statehouse.node.agent.approval;

import org.jspecify.annotations.NullMarked;
