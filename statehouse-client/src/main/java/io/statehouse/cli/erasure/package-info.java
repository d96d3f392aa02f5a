/** The commands that find and erase data. */
@NullMarked
package io.statehouse.cli.erasure;

import org.jspecify.annotations.NullMarked;
