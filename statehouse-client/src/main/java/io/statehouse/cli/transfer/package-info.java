/** The {@code export}, {@code import} and {@code dump} commands. */
@NullMarked
package io.statehouse.cli.transfer;

import org.jspecify.annotations.NullMarked;
