/**
 * Strict parsing, comparison, patching and diffing of JSON trees. Results must be equal on all replicas and releases.
 */
@NullMarked
package io.statehouse.statemachine.json;

import org.jspecify.annotations.NullMarked;
