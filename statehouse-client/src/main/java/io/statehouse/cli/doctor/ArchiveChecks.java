package io.statehouse.cli.doctor;

import static io.statehouse.cli.cluster.ArchiveText.elapsed;

import io.statehouse.cli.doctor.DoctorFinding.Check;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks one node's view of the continuous backup. The thresholds are those of the alert rules. */
final class ArchiveChecks {
    private static final Duration LAG_MAX = Duration.ofMinutes(1);
    private static final Duration DRILL_AGE_MAX = Duration.ofDays(8);
    private static final int BASE_INTERVALS_MAX = 2;

    private static final String RUN_DRILL = "run statehoused drill on another machine; see docs/disaster-recovery.md";

    private final ArchiveStatus status;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private ArchiveChecks(ArchiveStatus status) {
        this.status = status;
    }

    /** A follower reports only failures, which would stop the uploads if it became the leader. */
    static List<DoctorFinding> of(ArchiveStatus status, boolean isLeader) {
        var checks = new ArchiveChecks(status);
        checks.failure();
        if (status.enabled() && isLeader) {
            checks.lag();
            checks.gaps();
            checks.schedule();
        }
        return List.copyOf(checks.findings);
    }

    private void failure() {
        if (!status.failure().isEmpty()) {
            found(
                    Severity.WARNING,
                    "the archive is failing: " + status.failure(),
                    "fix the cause; commits are not affected, and the node keeps retrying");
        }
    }

    private void lag() {
        if (status.lag().compareTo(LAG_MAX) <= 0) {
            return;
        }
        String fact = "commits of the last " + elapsed(status.lag()) + " cannot be restored from the archive";
        if (status.lastBase() == null && status.failure().isEmpty()) {
            found(Severity.WARNING, fact, "wait for the first base to be uploaded");
        } else {
            found(Severity.CRITICAL, fact, "check the connection to " + status.location() + " and its speed");
        }
    }

    /** A gap that a later base has closed cannot be repaired, and disappears with the window before it. */
    private void gaps() {
        if (status.gaps() > 0) {
            boolean isOpen = status.gaps() >= status.windows().size();
            found(
                    isOpen ? Severity.WARNING : Severity.NOTICE,
                    "the archive has " + Plural.of(status.gaps(), "gap") + " whose commits are not restore points"
                            + (isOpen ? "; new commits need a new base" : ""),
                    "statehousectl archive status lists the restorable ranges");
        }
    }

    private void schedule() {
        ArchiveStatus.BaseSummary base = status.lastBase();
        if (base == null) {
            return;
        }
        Duration baseAge = Duration.between(base.takenAt(), status.reportedAt());
        if (baseAge.compareTo(status.baseInterval().multipliedBy(BASE_INTERVALS_MAX)) > 0) {
            found(
                    Severity.WARNING,
                    "the newest base is " + elapsed(baseAge) + " old, so a restore has more log to apply",
                    "check the leader's log; if uploads are slow, raise archive.base.interval");
        }
        Instant drill = status.lastDrill();
        if (status.failedDrill() != null) {
            found(
                    Severity.WARNING,
                    "the last drill failed, at " + status.failedDrill(),
                    "its output names the cause; the leader repairs damage with a full base, so run the drill again");
        } else if (drill == null) {
            found(Severity.NOTICE, "no drill has tested the archive yet", RUN_DRILL);
        } else if (drill.plus(DRILL_AGE_MAX).isBefore(status.reportedAt())) {
            found(Severity.WARNING, "no drill has passed since " + drill, RUN_DRILL);
        }
    }

    private void found(Severity severity, String what, String advice) {
        findings.add(new DoctorFinding(severity, status.nodeId(), Check.ARCHIVE, what, advice));
    }
}
