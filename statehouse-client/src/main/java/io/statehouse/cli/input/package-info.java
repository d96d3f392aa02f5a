/** Parses option values and reads input files. */
@NullMarked
package io.statehouse.cli.input;

import org.jspecify.annotations.NullMarked;
