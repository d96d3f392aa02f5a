package io.statehouse.cluster.chaos.scenario;

import java.util.function.Function;

/**
 * A kind of fault. It is stateless, so it can be injected repeatedly and concurrently.
 *
 * @param name its name in the report, such as {@code kill leader}
 * @param inflict injects the fault and returns immediately
 */
public record Fault(String name, Function<Scene, Harm> inflict) {}
