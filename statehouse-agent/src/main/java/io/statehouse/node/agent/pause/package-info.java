/** The list of paused runs, which joins sessions with the approvals and tool calls that they wait for. */
@NullMarked
package io.statehouse.node.agent.pause;

import org.jspecify.annotations.NullMarked;
