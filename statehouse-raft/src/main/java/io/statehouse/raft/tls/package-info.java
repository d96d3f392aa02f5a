/** Loads and reloads certificates, and authenticates members to each other on the Raft port. */
@NullMarked
package io.statehouse.raft.tls;

import org.jspecify.annotations.NullMarked;
