package io.statehouse.cli.doctor;

import io.statehouse.cli.doctor.DoctorFinding.Check;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds old timelines that keep retention from deleting history. */
final class ForkChecks {
    /** Grace period for which a timeline may retain history beyond the namespace's policy. */
    static final Duration KEPT_MAX = Duration.ofDays(1);

    private ForkChecks() {}

    /**
     * Returns one finding for each namespace that has such timelines.
     *
     * @param policies returns the retention policy of a namespace; called only for those with old timelines
     */
    static List<DoctorFinding> of(List<Timeline> timelines, Instant now, Function<String, RetentionPolicy> policies) {
        // A nested timeline retains nothing that its parent does not, so check only the children of main.
        var byNamespace = timelines.stream()
                .filter(timeline -> timeline.parent().equals(Timeline.MAIN))
                .filter(timeline -> timeline.createdAt().isBefore(now.minus(KEPT_MAX)))
                .collect(Collectors.groupingBy(Timeline::namespace, TreeMap::new, Collectors.toList()));
        List<DoctorFinding> findings = new ArrayList<>();
        byNamespace.forEach((namespace, old) -> {
            RetentionPolicy policy = policies.apply(namespace);
            Instant kept = now.minus(policy.maxAge()).minus(KEPT_MAX);
            List<Timeline> holding = !policy.removesHistory()
                    ? List.of()
                    : old.stream()
                            .filter(timeline -> timeline.createdAt().isBefore(kept))
                            .sorted(Comparator.comparingLong(Timeline::forkTs))
                            .toList();
            if (!holding.isEmpty()) {
                findings.add(finding(namespace, holding, now));
            }
        });
        return findings;
    }

    private static DoctorFinding finding(String namespace, List<Timeline> holding, Instant now) {
        Timeline oldest = holding.get(0);
        long days = Duration.between(oldest.createdAt(), now).toDays();
        String others = holding.size() == 1 ? "" : " (and " + (holding.size() - 1) + " newer)";
        return new DoctorFinding(
                Severity.WARNING,
                "namespace " + namespace,
                Check.TIMELINES,
                "timeline " + oldest.name() + others + " holds back history since commit " + oldest.forkTs()
                        + ", which retention would otherwise remove; it was created " + days + " days ago",
                "delete it: statehousectl timeline delete " + oldest.name() + " --namespace "
                        + ShellWord.of(namespace)
                        + "; create future timelines with --ttl");
    }
}
