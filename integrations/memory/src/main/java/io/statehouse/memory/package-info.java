/**
 * Shared support for the Java framework adapters: incremental storage of lists and detection of concurrent requests.
 */
@NullMarked
package io.statehouse.memory;

import org.jspecify.annotations.NullMarked;
