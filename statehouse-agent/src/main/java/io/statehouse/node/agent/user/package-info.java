/** Users, their channels, sessions and memories. */
@NullMarked
package io.statehouse.node.agent.user;

import org.jspecify.annotations.NullMarked;
