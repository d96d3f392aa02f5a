package io.statehouse.cluster.chaos.scenario;

/** Decides which faults to inject, when, and for how long. All its randomness comes from {@link Scene#random}. */
@FunctionalInterface
public interface Plan {
    /** Runs until {@link Scene#isOver} or until its own sequence ends, and heals every fault that it injected. */
    void run(Scene scene);
}
