package io.statehouse.cluster.chaos.scenario;

import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.workload.SetLoad;
import io.statehouse.cluster.chaos.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A chaos case: a cluster configuration, workloads, a fault plan, and any requirements beyond the standard ones.
 *
 * @param id such as {@code F01}
 * @param title a one-line description
 * @param workloads created for each run; they always include the set workload
 * @param faultTime how long to inject faults, unless the run overrides it
 * @param acceptances the additional requirements
 * @param isEachNodeAsked whether some clients are pinned to one node and cannot fail over
 */
public record ChaosCase(
        String id,
        String title,
        Shape shape,
        List<Supplier<Workload>> workloads,
        Plan plan,
        Duration faultTime,
        List<Acceptance> acceptances,
        boolean isEachNodeAsked) {
    /** Returns a case with a plain cluster and only the set workload. The methods below extend it. */
    public static ChaosCase of(String id, String title, Plan plan) {
        return new ChaosCase(
                id, title, Shape.PLAIN, List.of(SetLoad::new), plan, Duration.ofSeconds(10), List.of(), true);
    }

    public ChaosCase on(Shape other) {
        return new ChaosCase(id, title, other, workloads, plan, faultTime, acceptances, isEachNodeAsked);
    }

    /** Adds workloads. */
    @SafeVarargs
    public final ChaosCase under(Supplier<Workload>... more) {
        var all = new ArrayList<>(workloads);
        for (Supplier<Workload> one : more) {
            all.add(one);
        }
        return new ChaosCase(id, title, shape, all, plan, faultTime, acceptances, isEachNodeAsked);
    }

    public ChaosCase lasting(Duration time) {
        return new ChaosCase(id, title, shape, workloads, plan, time, acceptances, isEachNodeAsked);
    }

    /** Adds requirements. */
    public ChaosCase demanding(Acceptance... more) {
        var all = new ArrayList<>(acceptances);
        all.addAll(List.of(more));
        return new ChaosCase(id, title, shape, workloads, plan, faultTime, all, isEachNodeAsked);
    }

    /** Makes all clients know every node, as an application's clients do. */
    public ChaosCase amongCallersOfAll() {
        return new ChaosCase(id, title, shape, workloads, plan, faultTime, acceptances, false);
    }

    @Override
    public String toString() {
        return id + " " + title;
    }
}
