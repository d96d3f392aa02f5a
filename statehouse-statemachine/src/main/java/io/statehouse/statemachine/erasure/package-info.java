/** Erasure: removes values, labels and names from all history, in bounded steps, and keeps a receipt. */
@NullMarked
package io.statehouse.statemachine.erasure;

import org.jspecify.annotations.NullMarked;
