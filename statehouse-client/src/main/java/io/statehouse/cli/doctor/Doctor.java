package io.statehouse.cli.doctor;

import io.statehouse.cli.doctor.DoctorFinding.Check;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.ClusterStatus;
import io.statehouse.client.MemberRole;
import io.statehouse.client.NodeExamination;
import io.statehouse.client.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Diagnoses a cluster from the reports of its nodes. Performs no I/O. */
final class Doctor {
    /** Tolerated clock skew. After a leader change, keys can expire early or late by the skew. */
    static final Duration SKEW_WARNING = Duration.ofMillis(500);

    /** Skew that no synchronized clock would have. */
    static final Duration SKEW_CRITICAL = Duration.ofSeconds(10);

    /** Settings that are expected to differ between nodes. */
    private static final Set<String> OWN_SETTINGS = Set.of(
            "node.id",
            "data.dir",
            "agent.reducers.dir",
            "addr",
            "raft.addr",
            "http.addr",
            "init",
            "join",
            "members",
            "members.file",
            "tls.cert",
            "tls.key",
            "raft.tls.cert",
            "raft.tls.key");

    /** A cleanup starts within 18 hours, so after this long it is stuck. */
    static final Duration CLEANUP_WARNING = Duration.ofHours(24);

    private static final String CLUSTER = "cluster";

    private final List<NodeReport> reports;
    private final List<NodeExamination> received;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private Doctor(List<NodeReport> reports) {
        this.reports = reports;
        this.received = reports.stream()
                .map(NodeReport::examination)
                .flatMap(Stream::ofNullable)
                .toList();
    }

    /**
     * Returns the findings, most severe first.
     *
     * @param isWhole whether all nodes were examined, which the cluster-wide checks require
     */
    static List<DoctorFinding> findings(List<NodeReport> reports, boolean isWhole) {
        var doctor = new Doctor(reports);
        doctor.reachability();
        for (NodeReport report : reports) {
            NodeExamination node = report.examination();
            if (node != null) {
                doctor.findings.addAll(NodeChecks.of(report.name(), node));
            }
        }
        doctor.erasures();
        if (isWhole && !doctor.received.isEmpty()) {
            doctor.leadership();
            doctor.quorum();
            doctor.clocks();
            doctor.differences();
        }
        return doctor.findings.stream()
                .sorted(Comparator.comparing(DoctorFinding::severity).reversed())
                .toList();
    }

    private void reachability() {
        for (NodeReport report : reports) {
            RefusalCode refusal = report.refusal();
            if (refusal != null) {
                found(
                        Severity.WARNING,
                        report.name(),
                        refusal == RefusalCode.UNSUPPORTED ? Check.VERSION : Check.EXAMINED,
                        report.failure(),
                        adviceAfter(refusal));
            } else if (report.isSilent()) {
                found(
                        Severity.CRITICAL,
                        report.name(),
                        Check.REACHABLE,
                        report.failure(),
                        "start it; if its disk is lost: statehousectl cluster replace "
                                + (report.name().equals(report.endpoint()) ? "NODE" : report.name()));
            } else if (report.isUnreachable()) {
                found(
                        Severity.WARNING,
                        report.name(),
                        Check.EXAMINED,
                        report.failure(),
                        "pass a working address in --address, or correct the advertised address with"
                                + " advertised.addrs or STATEHOUSE_ADVERTISED_ADDRS");
            }
        }
    }

    /** Returns advice for a node that refused the request. It is running, so it need not be replaced. */
    private static String adviceAfter(RefusalCode refusal) {
        return switch (refusal) {
            case UNAUTHENTICATED, PERMISSION_DENIED ->
                "use a token that grants operator in *: statehousectl token create NAME --grant 'operator:*'";
            case UNSUPPORTED ->
                "the node is older than this statehousectl: upgrade it, or use the statehousectl of its release";
            case INVALID_REQUEST,
                    CONFLICT,
                    NOT_APPLICABLE,
                    RULE_BROKEN,
                    FENCED,
                    LIMIT_EXCEEDED,
                    PARTS_MISSING,
                    TRANSACTION_NOT_FOUND,
                    TRANSACTION_EXPIRED,
                    TRANSACTION_ALREADY_COMMITTED,
                    TRANSACTION_LOST,
                    TRANSACTION_ID_REUSED,
                    TRANSACTION_ABORTED,
                    KEY_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    COMPACTED,
                    FUTURE_POINT,
                    CHANGE_REFUSED,
                    QUOTA_EXCEEDED,
                    STORAGE_FULL,
                    OTHER -> "check the node's log";
        };
    }

    private void leadership() {
        long term =
                received.stream().mapToLong(node -> node.status().term()).max().orElse(0);
        var leaders = new TreeSet<String>();
        received.stream()
                .filter(node -> node.status().term() == term)
                .map(node -> node.status().leaderId())
                .filter(leader -> !leader.isEmpty())
                .forEach(leaders::add);
        if (leaders.isEmpty()) {
            found(
                    Severity.CRITICAL,
                    CLUSTER,
                    Check.LEADER,
                    "there is no leader in term " + term,
                    "wait for an election; if it fails, check that a majority of the members are running and can reach each other");
        } else if (leaders.size() > 1) {
            found(
                    Severity.CRITICAL,
                    CLUSTER,
                    Check.LEADER,
                    "in term " + term + " the nodes report more than one leader: " + leaders,
                    "stop the cluster and report this bug with the logs of all nodes");
        }
    }

    private void quorum() {
        List<ClusterMember> voters = mostInformed().members().stream()
                .filter(member -> member.role() != MemberRole.JOINING && member.role() != MemberRole.LISTENER)
                .toList();
        long silent = reports.stream().filter(NodeReport::isSilent).count();
        long spare = (voters.size() - 1) / 2 - silent;
        if (spare < 0) {
            found(
                    Severity.CRITICAL,
                    CLUSTER,
                    Check.QUORUM,
                    silent + " of " + voters.size() + " members do not respond: the cluster cannot accept writes",
                    "start the members that are down");
        } else if (spare == 0 && voters.size() > 1) {
            found(
                    Severity.WARNING,
                    CLUSTER,
                    Check.QUORUM,
                    (voters.size() - silent) + " of " + voters.size()
                            + " members respond: one more failure would stop writes",
                    silent > 0 ? "start the members that are down" : "add a member");
        }
        if (voters.size() % 2 == 0) {
            found(
                    Severity.WARNING,
                    CLUSTER,
                    Check.MEMBERS,
                    voters.size() + " members tolerate no more failures than " + (voters.size() - 1),
                    "add or remove a member");
        }
    }

    private ClusterStatus mostInformed() {
        return received.stream()
                .map(NodeExamination::status)
                .max(Comparator.comparing((ClusterStatus status) -> status.role() == MemberRole.LEADER)
                        .thenComparingLong(ClusterStatus::term))
                .orElseThrow();
    }

    /** Checks clock skew, counting only the part that request latency cannot explain. */
    private void clocks() {
        var first = received.stream()
                .min(Comparator.comparing(NodeExamination::clockAhead))
                .orElseThrow();
        var last = received.stream()
                .max(Comparator.comparing(NodeExamination::clockAhead))
                .orElseThrow();
        Duration uncertainty = first.callTime().plus(last.callTime()).dividedBy(2);
        Duration skew = last.clockAhead().minus(first.clockAhead()).minus(uncertainty);
        if (skew.compareTo(SKEW_WARNING) > 0) {
            found(
                    skew.compareTo(SKEW_CRITICAL) > 0 ? Severity.CRITICAL : Severity.WARNING,
                    CLUSTER,
                    Check.CLOCK,
                    "the clock of " + last.status().nodeId() + " is at least " + skew.toMillis()
                            + " ms ahead of that of " + first.status().nodeId(),
                    "synchronize both clocks with NTP");
        }
    }

    private void differences() {
        differ(
                Severity.CRITICAL,
                Check.IDENTITY,
                "cluster",
                node -> node.status().clusterId(),
                "the nodes belong to different clusters: correct the addresses");
        differ(
                Severity.WARNING,
                Check.VERSION,
                "version",
                node -> node.status().version(),
                "finish the upgrade, so that all nodes run the same release");
        differ(
                Severity.WARNING,
                Check.MEMBERS,
                "members",
                node -> node.status().members().stream()
                        .filter(member -> member.role() != MemberRole.JOINING)
                        .map(ClusterMember::nodeId)
                        .sorted()
                        .toList()
                        .toString(),
                "wait until every node has applied the last membership change; a node that never does is partitioned");
        var names = new TreeSet<String>();
        received.forEach(node -> names.addAll(node.settings().keySet()));
        names.removeAll(OWN_SETTINGS);
        for (String name : names) {
            differ(
                    Severity.WARNING,
                    Check.SETTINGS,
                    name,
                    node -> node.settings().getOrDefault(name, "not known"),
                    "give all nodes the same value, and restart them one at a time");
        }
    }

    private void differ(
            Severity severity, Check check, String what, Function<NodeExamination, String> value, String advice) {
        Map<String, Set<String>> nodesByValue = new TreeMap<>();
        received.forEach(node -> nodesByValue
                .computeIfAbsent(value.apply(node), any -> new TreeSet<>())
                .add(node.status().nodeId()));
        if (nodesByValue.size() > 1) {
            found(severity, CLUSTER, check, what + " differs: " + nodesByValue, advice);
        }
    }

    /** Asks the node that has applied the most, because one that lags may not know that a receipt has closed. */
    private void erasures() {
        received.stream()
                .max(Comparator.comparingLong(node -> node.status().appliedCommitTs()))
                .filter(node -> node.uncleanErasure() > 0)
                .ifPresent(node -> {
                    boolean isStuck = reports.stream().anyMatch(NodeReport::isSilent)
                            || node.uncleanErasureAge().compareTo(CLEANUP_WARNING) >= 0;
                    found(
                            isStuck ? Severity.WARNING : Severity.NOTICE,
                            CLUSTER,
                            Check.ERASURE,
                            "erasure " + node.uncleanErasure() + " finished "
                                    + node.uncleanErasureAge().toMinutes()
                                    + " min ago, and not every member has removed its data from disk",
                            "statehousectl erasure show " + node.uncleanErasure()
                                    + " lists what each member waits for; start or remove members that are down");
                });
    }

    private void found(Severity severity, String about, Check check, String what, String advice) {
        findings.add(new DoctorFinding(severity, about, check, what, advice));
    }
}
