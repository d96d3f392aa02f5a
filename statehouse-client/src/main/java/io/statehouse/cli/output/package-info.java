/** Formats text and JSON output. */
@NullMarked
package io.statehouse.cli.output;

import org.jspecify.annotations.NullMarked;
