/** Reads and reverts history: replays, watches, versions, diffs, provenance and activity. */
@NullMarked
package io.statehouse.node.history;

import org.jspecify.annotations.NullMarked;
