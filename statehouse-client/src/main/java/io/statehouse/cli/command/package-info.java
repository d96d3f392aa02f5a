/** The base class, context, global options and exit codes of all commands. */
@NullMarked
package io.statehouse.cli.command;

import org.jspecify.annotations.NullMarked;
