/** Parts of local mode: the files, ports, user connections and startup cache of a single node on a developer's machine. */
@NullMarked
package io.statehouse.node.local;

import org.jspecify.annotations.NullMarked;
