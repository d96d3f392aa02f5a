package io.statehouse.cli.doctor;

import io.statehouse.cli.cluster.DiskText;
import io.statehouse.cli.cluster.MemberEndpoints;
import io.statehouse.cli.cluster.MemberLines;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.AdminClient;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.DiskOutlook;
import io.statehouse.client.MemberRole;
import io.statehouse.client.StatehouseException;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.proto.agent.ToolContract.ListTools;
import io.statehouse.proto.agent.ToolContract.ToolFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Diagnoses a cluster, or one node, and suggests fixes. Checks reachability, leadership,"
                    + " quorum, lag, disk space and the days until it runs out, clocks, versions, settings that differ, old timelines that"
                    + " hold back history retention, stalled or restored runs, suspended deletion, and tool calls whose outcome is unknown.",
            "Exit code: 0 healthy, 2 warnings, 3 critical problems."
        },
        footer = {
            "",
            "Examples:",
            "  statehousectl doctor",
            "  statehousectl doctor --json",
            "  statehousectl doctor --of node2:50051"
        })
public final class DoctorCommand extends CliCommand {
    /** A node that takes longer to respond is reported as not responding. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    @Option(names = "--of", paramLabel = "HOST:PORT", description = "Check only this node.")
    String endpoint = "";

    @Override
    public void run() {
        AdminClient admin = session.client().withTimeout(timeout()).admin();
        List<NodeReport> reports = endpoint.isEmpty() ? examineAll(admin) : List.of(examine(admin, endpoint, endpoint));
        List<DoctorFinding> findings = new ArrayList<>(Doctor.findings(reports, endpoint.isEmpty()));
        findings.addAll(endpoint.isEmpty() ? forks() : List.of());
        findings.addAll(endpoint.isEmpty() ? toolCalls() : List.of());
        findings.addAll(endpoint.isEmpty() ? runs() : List.of());
        findings.sort(Comparator.comparing(DoctorFinding::severity).reversed());
        if (session.isJson()) {
            findings.forEach(finding -> session.output().line(json(finding)));
        } else {
            show(reports, findings);
        }
        exit = worst(findings);
    }

    private List<DoctorFinding> forks() {
        var client = session.client().withTimeout(timeout());
        try {
            return ForkChecks.of(
                    client.timelines().listAll(),
                    Instant.now(),
                    namespace -> client.history().retention(namespace).policy());
        } catch (StatehouseException e) {
            // Other findings say why a cluster does not respond; an earlier release has no timelines.
            return List.of();
        }
    }

    private List<DoctorFinding> runs() {
        try {
            return RunChecks.of(session.client().withTimeout(timeout()));
        } catch (StatehouseException e) {
            // Other findings say why a cluster does not respond; an earlier release has no runs.
            return List.of();
        }
    }

    private List<DoctorFinding> toolCalls() {
        var client = session.client().withTimeout(timeout());
        try {
            return ToolChecks.of(
                    client.namespaces(),
                    (namespace, after) -> client.inNamespace(namespace)
                            .agentLayer()
                            .query(
                                    ToolContract.LIST.name(),
                                    AgentJson.params(new ListTools(ToolFilter.AMBIGUOUS, null, after)))
                            .text());
        } catch (StatehouseException e) {
            // Other findings say why a cluster does not respond; an earlier release has no tools.list.
            session.output().remark("tool calls were not checked: " + e.getMessage());
            return List.of();
        }
    }

    private Duration timeout() {
        Duration requested = session.clientOptions().callTimeout();
        return requested.compareTo(RESPONSE_TIMEOUT) < 0 ? requested : RESPONSE_TIMEOUT;
    }

    /** Examines all members, or the configured endpoints if no node returns the member list. */
    private List<NodeReport> examineAll(AdminClient admin) {
        List<String> named = session.endpoints();
        List<ClusterMember> members = members();
        if (members.isEmpty()) {
            return named.stream().map(each -> examine(admin, each, each)).toList();
        }
        var endpoints = MemberEndpoints.of(admin, named, members);
        List<NodeReport> reports = new ArrayList<>();
        for (ClusterMember member : members) {
            reports.add(examine(admin, member, endpoints.of(member)));
        }
        if (reports.stream().anyMatch(NodeReport::isSilent) && isBehindProxy(admin, members, reports)) {
            reports.replaceAll(report -> report.isSilent()
                    ? NodeReport.unreachable(
                            report.name(),
                            report.endpoint(),
                            "no member responds at its advertised address, not"
                                    + " even one that is known to be running; a proxy or firewall may be in between")
                    : report);
        }
        if (reports.stream().anyMatch(NodeReport::isUnreachable)) {
            // One of these endpoints may belong to a member that is unreachable at its advertised address.
            endpoints.silent().forEach(each -> reports.add(silent(each, each)));
        }
        return Collections.unmodifiableList(reports);
    }

    /**
     * Returns whether members respond only at endpoints that the caller named. A member that is silent at its advertised address
     * may then be healthy.
     */
    private boolean isBehindProxy(AdminClient admin, List<ClusterMember> members, List<NodeReport> reports) {
        boolean isAnyRunning = false;
        for (int i = 0; i < members.size(); i++) {
            NodeReport report = reports.get(i);
            String advertised = members.get(i).apiAddress();
            boolean isContactedThere = report.endpoint().equals(advertised);
            if (report.isSilent() || (isContactedThere && report.isUnreachable())) {
                continue;
            }
            NodeReport direct = isContactedThere ? report : examine(admin, members.get(i), advertised);
            if (!direct.isSilent() && !direct.isUnreachable()) {
                return false;
            }
            isAnyRunning = true;
        }
        return isAnyRunning;
    }

    private List<ClusterMember> members() {
        try {
            return session.client().admin().clusterStatus().members().stream()
                    .filter(member -> member.role() != MemberRole.JOINING)
                    .toList();
        } catch (StatehouseException e) {
            session.output().remark("no node returned the member list: " + e.getMessage());
            return List.of();
        }
    }

    private NodeReport examine(AdminClient admin, ClusterMember member, String at) {
        String obstacle = MemberEndpoints.whyUnreachable(at);
        if (!obstacle.isEmpty()) {
            return NodeReport.unreachable(member.nodeId(), at, obstacle);
        }
        NodeReport report = examine(admin, member.nodeId(), at);
        boolean isAnotherMember = report.examination() != null
                && !report.name().equals(member.nodeId())
                && report.examination().status().members().stream()
                        .anyMatch(known -> known.nodeId().equals(member.nodeId()));
        return isAnotherMember
                ? NodeReport.unreachable(
                        member.nodeId(),
                        at,
                        (at.equals(member.apiAddress())
                                        ? "at its advertised address, "
                                        : "at the load-balanced address, ")
                                + at + ", the responding node is " + report.name())
                : report;
    }

    private NodeReport examine(AdminClient admin, String name, String at) {
        try {
            return NodeReport.responded(at, admin.examine(at));
        } catch (StatehouseException.Refused e) {
            return NodeReport.refused(name, at, e.code(), String.valueOf(e.getMessage()));
        } catch (StatehouseException e) {
            return silent(name, at);
        }
    }

    private NodeReport silent(String name, String at) {
        return NodeReport.silent(
                name, at, "does not respond at " + at + " within " + timeout().toMillis() + " ms");
    }

    private void show(List<NodeReport> reports, List<DoctorFinding> findings) {
        var output = session.output();
        for (DoctorFinding finding : findings) {
            output.line(finding.severity() + " " + finding.about() + " " + MemberLines.word(finding.check()) + ": "
                    + finding.what());
            output.line("  → " + finding.advice());
        }
        for (NodeReport report : reports) {
            DiskOutlook outlook =
                    report.examination() == null ? null : report.examination().diskOutlook();
            if (outlook != null && outlook.growthBytesPerDay() != null && !NodeChecks.fillsSoon(outlook)) {
                output.remark(report.name() + " disk: " + DiskText.forecast(outlook));
            }
        }
        if (findings.isEmpty()) {
            output.success("Nothing to do: " + Plural.of(reports.size(), "node") + " examined");
        }
    }

    private static JsonLine json(DoctorFinding finding) {
        return new JsonLine()
                .text("severity", MemberLines.word(finding.severity()))
                .text("about", finding.about())
                .text("check", MemberLines.word(finding.check()))
                .text("what", finding.what())
                .text("advice", finding.advice());
    }

    private static CommandExit worst(List<DoctorFinding> findings) {
        Severity worst = findings.isEmpty() ? Severity.NOTICE : findings.get(0).severity();
        return switch (worst) {
            case NOTICE -> CommandExit.OK;
            case WARNING -> CommandExit.WARNING;
            case CRITICAL -> CommandExit.CRITICAL;
        };
    }
}
