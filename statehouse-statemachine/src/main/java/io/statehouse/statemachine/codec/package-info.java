/** Converts domain records to and from stored bytes, with one codec per format. */
@NullMarked
package io.statehouse.statemachine.codec;

import org.jspecify.annotations.NullMarked;
