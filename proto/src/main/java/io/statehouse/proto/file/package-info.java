/** Helpers for creating and naming files that hold data or secrets. */
@NullMarked
package io.statehouse.proto.file;

import org.jspecify.annotations.NullMarked;
