/** Tests of runs and guards through the API of a node. */
@NullMarked
package io.statehouse.node.agent.runs;

import org.jspecify.annotations.NullMarked;
