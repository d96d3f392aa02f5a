/** What a member is told at its start, and what it tells Ratis. */
@NullMarked
package io.statehouse.raft.settings;

import org.jspecify.annotations.NullMarked;
