/** Error kinds, and the messages that callers receive. */
@NullMarked
package io.statehouse.node.error;

import org.jspecify.annotations.NullMarked;
