package io.statehouse.cli.doctor;

import io.statehouse.cli.cluster.DiskText;
import io.statehouse.cli.doctor.DoctorFinding.Check;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.client.ArchiveStatus;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.DiskOutlook;
import io.statehouse.client.MemberRole;
import io.statehouse.client.NodeExamination;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks the health of a single node. */
final class NodeChecks {
    /** Higher than the transient lag of a busy node, so only a node that stays behind exceeds it. */
    static final long LAG_ENTRIES_MAX = 10_000;

    /** Free disk space, in percent, below which a warning is reported. */
    static final int DISK_PERCENT_MIN = 10;

    /** Warns early enough to enlarge a disk, or for a new retention policy to take effect. */
    static final int DISK_DAYS_MIN = 30;

    /** Warns early enough to renew a certificate before it expires. */
    static final int CERTIFICATE_DAYS_MIN = 30;

    private static final long MIB = 1L << 20;
    private static final int WHOLE_PERCENT = 100;

    private final String name;
    private final NodeExamination node;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private NodeChecks(String name, NodeExamination node) {
        this.name = name;
        this.node = node;
    }

    static List<DoctorFinding> of(String name, NodeExamination node) {
        var checks = new NodeChecks(name, node);
        checks.readiness();
        checks.disk();
        checks.growth();
        checks.applying();
        checks.members();
        checks.certificates();
        ArchiveStatus archive = node.archive();
        if (archive != null) {
            checks.findings.addAll(ArchiveChecks.of(archive, node.status().role() == MemberRole.LEADER));
        }
        return List.copyOf(checks.findings);
    }

    private void readiness() {
        if (!node.notReadyReason().isEmpty()) {
            found(
                    Severity.WARNING,
                    Check.READY,
                    "cannot serve: " + node.notReadyReason(),
                    "if this persists, check the node's log and statehousectl cluster status");
        }
    }

    private void disk() {
        if (node.diskTotalBytes() == 0) {
            return;
        }
        long percent = WHOLE_PERCENT * node.diskFreeBytes() / node.diskTotalBytes();
        String fact = node.diskFreeBytes() / MIB + " MiB of the disk are free (" + percent + " %), "
                + node.diskReserveBytes() / MIB + " MiB are reserved for deletes";
        if (node.diskFreeBytes() < node.diskReserveBytes()) {
            found(
                    Severity.CRITICAL,
                    Check.DISK,
                    fact + ": as leader, it accepts only deletes",
                    "free space on the disk, delete keys, or set a retention policy");
        } else if (node.diskFreeBytes() - node.diskReserveBytes() < node.diskCompactionRoomBytes()) {
            found(
                    Severity.WARNING,
                    Check.DISK,
                    fact + ", and compaction may need " + node.diskCompactionRoomBytes() / MIB + " MiB more",
                    "enlarge the disk, or delete data and set a retention policy now: reclaiming space also requires a compaction");
        } else if (percent < DISK_PERCENT_MIN || node.diskFreeBytes() < 2 * node.diskReserveBytes()) {
            found(
                    Severity.WARNING,
                    Check.DISK,
                    fact,
                    "free space before writes are refused, or set a retention policy");
        }
    }

    private void growth() {
        DiskOutlook outlook = node.diskOutlook();
        if (outlook != null && fillsSoon(outlook)) {
            found(
                    Severity.WARNING,
                    Check.DISK,
                    DiskText.forecast(outlook),
                    "statehousectl disk shows what takes the space; enlarge the disk, or bound the data with"
                            + " statehousectl retention set and statehousectl cluster horizon");
        }
    }

    static boolean fillsSoon(DiskOutlook outlook) {
        return outlook.daysLeft() != null && outlook.daysLeft() < DISK_DAYS_MIN;
    }

    private void applying() {
        long lag = node.status().applyLagEntries();
        if (lag > LAG_ENTRIES_MAX) {
            found(
                    Severity.WARNING,
                    Check.LAG,
                    lag + " committed log entries are not applied yet",
                    "if the lag grows, the node is too slow for the load: check its disk and CPU");
        }
    }

    private void members() {
        for (ClusterMember member : node.status().members()) {
            Long lag = member.lagEntries();
            if (member.role() == MemberRole.JOINING) {
                findings.add(new DoctorFinding(
                        Severity.NOTICE,
                        member.nodeId(),
                        Check.MEMBERS,
                        "is joining, " + lag + " log entries remaining",
                        "wait; statehousectl cluster members shows its progress"));
            } else if (lag != null && lag > LAG_ENTRIES_MAX) {
                findings.add(new DoctorFinding(
                        Severity.WARNING,
                        member.nodeId(),
                        Check.LAG,
                        "is " + lag + " log entries behind the leader",
                        "if it does not catch up, check its network and load; if its disk is lost:"
                                + " statehousectl cluster replace " + member.nodeId()));
            }
        }
    }

    private void certificates() {
        node.certificateEndsMillis().forEach((name, end) -> {
            Duration left = Duration.ofMillis(end - node.clockMillis());
            if (end == 0) {
                found(
                        Severity.WARNING,
                        Check.CERTIFICATE,
                        "the file of " + name + " cannot be used with its key; the node keeps the certificate that it"
                                + " read before",
                        "install a matching certificate and key before the old certificate expires or the node restarts");
            } else if (left.isNegative()) {
                found(
                        Severity.CRITICAL,
                        Check.CERTIFICATE,
                        "the certificate of " + name + " expired at " + Instant.ofEpochMilli(end),
                        "replace the file; the node reloads it without a restart");
            } else if (left.toDays() < CERTIFICATE_DAYS_MIN) {
                found(
                        Severity.WARNING,
                        Check.CERTIFICATE,
                        "the certificate of " + name + " expires at " + Instant.ofEpochMilli(end),
                        "replace the file; the node reloads it without a restart");
            }
        });
    }

    private void found(Severity severity, Check check, String what, String advice) {
        findings.add(new DoctorFinding(severity, name, check, what, advice));
    }
}
