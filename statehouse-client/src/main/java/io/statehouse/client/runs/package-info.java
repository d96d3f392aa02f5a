/**
 * Records, guards, explains and reruns an agent's conversations, independently of its framework.
 *
 * <p>Applications use {@link io.statehouse.client.runs.Recorder}, {@link io.statehouse.client.runs.Guard} and
 * {@link io.statehouse.client.runs.Recording}. A framework binding drives a {@link io.statehouse.client.runs.Run}. The
 * stored events are the same as those of the Python and TypeScript clients.
 */
@NullMarked
package io.statehouse.client.runs;

import org.jspecify.annotations.NullMarked;
