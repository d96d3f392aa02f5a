/** Erasure as callers see it: targets of the agent layer, receipts, and the search for leaked text. */
@NullMarked
package io.statehouse.node.erasure;

import org.jspecify.annotations.NullMarked;
