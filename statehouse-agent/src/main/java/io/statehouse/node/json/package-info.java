/** Validation and parsing of JSON values. */
@NullMarked
package io.statehouse.node.json;

import org.jspecify.annotations.NullMarked;
