/** The two logs behind the port, and how a running member is put together from the other packages. */
@NullMarked
package io.statehouse.raft.server;

import org.jspecify.annotations.NullMarked;
