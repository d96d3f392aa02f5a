package io.statehouse.cluster.chaos.scenario;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An active fault.
 *
 * @param target the affected component, such as a node id
 * @param evidence external evidence that the fault took effect, such as a new leader in a higher term. It is polled
 *     until it is not null. A fault without evidence makes its run invalid.
 * @param heal undoes the fault, and returns when that is complete
 */
public record Harm(String target, Supplier<@Nullable String> evidence, Runnable heal) {}
