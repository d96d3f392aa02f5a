/** Commands that read or revert history, and timeline commands. */
@NullMarked
package io.statehouse.cli.history;

import org.jspecify.annotations.NullMarked;
