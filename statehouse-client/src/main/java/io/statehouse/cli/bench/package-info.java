/** The {@code bench} command. */
@NullMarked
package io.statehouse.cli.bench;

import org.jspecify.annotations.NullMarked;
