/** The deterministic core, which turns a logged command into events and a reply. Every change to a key is an event. */
@NullMarked
package io.statehouse.statemachine;

import org.jspecify.annotations.NullMarked;
