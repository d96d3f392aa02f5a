/** The plugin interface for operator-supplied reducers of event sessions. */
@NullMarked
package io.statehouse.node.reducer;

import org.jspecify.annotations.NullMarked;
