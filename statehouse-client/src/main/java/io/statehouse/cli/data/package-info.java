/** Commands that read and write keys. */
@NullMarked
package io.statehouse.cli.data;

import org.jspecify.annotations.NullMarked;
