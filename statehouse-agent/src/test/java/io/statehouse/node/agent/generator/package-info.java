/** Generates the Python types, the TypeScript types and the method reference from the contract of the agent layer. */
@NullMarked
package io.statehouse.node.agent.generator;

import org.jspecify.annotations.NullMarked;
