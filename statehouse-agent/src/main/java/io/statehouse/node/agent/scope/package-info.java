/** Scoped documents of agents, guilds and namespaces. */
@NullMarked
package io.statehouse.node.agent.scope;

import org.jspecify.annotations.NullMarked;
