/** A JUnit extension that runs Statehouse nodes in the test JVM and injects clients. */
@NullMarked
package io.statehouse.junit;

import org.jspecify.annotations.NullMarked;
