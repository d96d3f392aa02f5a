/** The requests to a cluster and its responses, as records and as a file format that survives a crash. */
@NullMarked
package io.statehouse.cluster.check.history;

import org.jspecify.annotations.NullMarked;
