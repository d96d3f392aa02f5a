/** Injects bugs into the product's classes as they load, to show that the tests detect them. */
@NullMarked
package io.statehouse.cluster.mutant;

import org.jspecify.annotations.NullMarked;
