/** Compatibility with earlier releases: their public API, their stored data, and upgrades from their binaries. */
@NullMarked
package io.statehouse.cluster.release;

import org.jspecify.annotations.NullMarked;
