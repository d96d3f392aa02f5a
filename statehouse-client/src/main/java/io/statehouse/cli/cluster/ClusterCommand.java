package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.AdminClient;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.ClusterStatus;
import io.statehouse.client.SnapshotResult;
import io.statehouse.client.StatehouseException.Unavailable;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster} command, which manages members and leadership. */
@Command(
        name = "cluster",
        description = "Shows and changes the members of the cluster, and transfers leadership.",
        subcommands = {
            ClusterCommand.Status.class,
            ClusterCommand.ListMembers.class,
            ClusterCommand.Transfer.class,
            MayStopCommand.class,
            ClusterCommand.ResetTime.class,
            ClusterCommand.TakeSnapshot.class,
            HorizonCommand.class,
            MemberCommands.Replace.class,
            MemberCommands.Add.class,
            MemberCommands.Remove.class
        })
public final class ClusterCommand {
    @Command(
            name = "status",
            description = "Shows the cluster as its leader sees it, or as one node does.",
            footer = {
                "",
                "Examples:",
                "  statehousectl cluster status",
                "  statehousectl cluster status --of node2:50051"
            })
    static final class Status extends CliCommand {
        @Option(names = "--of", paramLabel = "HOST:PORT", description = "Ask only this node.")
        String endpoint = "";

        @Override
        public void run() {
            var admin = session.client().admin();
            ClusterStatus status = endpoint.isEmpty() ? admin.clusterStatus() : admin.clusterStatusOf(endpoint);
            if (session.isJson()) {
                session.output().line(json(status));
            } else {
                show(status);
            }
        }

        private void show(ClusterStatus status) {
            var output = session.output();
            output.line("Cluster: " + status.clusterId());
            output.line("Leader: " + (status.leaderId().isEmpty() ? "none" : status.leaderId()) + " (term "
                    + status.term() + ")");
            output.line("Answered by: " + status.nodeId() + " (" + MemberLines.word(status.role()) + ", version "
                    + status.version() + ")");
            output.line("Applied commit TS: " + status.appliedCommitTs() + " (flushed to disk: "
                    + status.durableCommitTs() + ", entries to apply: " + status.applyLagEntries() + ")");
            if (status.featureLevel() > 0) {
                output.line("Feature level: " + status.featureLevel() + " (" + status.nodeId() + " supports "
                        + status.featureLevelMax() + ")");
            }
            output.lines(MemberLines.table(status.members()));
        }

        private static JsonLine json(ClusterStatus status) {
            var members = status.members().stream().map(MemberLines::json).toList();
            return new JsonLine()
                    .text("cluster_id", status.clusterId())
                    .text("node_id", status.nodeId())
                    .text("role", MemberLines.word(status.role()))
                    .number("term", status.term())
                    .text("leader_id", status.leaderId())
                    .number("applied_commit_ts", status.appliedCommitTs())
                    .number("durable_commit_ts", status.durableCommitTs())
                    .number("apply_lag_entries", status.applyLagEntries())
                    .array("members", members)
                    .text("version", status.version())
                    .number("feature_level", status.featureLevel())
                    .number("feature_level_max", status.featureLevelMax());
        }
    }

    @Command(
            name = "members",
            description = "Lists the members as the leader knows them, and nodes that are joining.",
            footer = {"", "Examples:", "  statehousectl cluster members", "  statehousectl cluster members --json"})
    static final class ListMembers extends CliCommand {
        @Override
        public void run() {
            var members = session.client().admin().clusterStatus().members();
            if (session.isJson()) {
                members.forEach(member -> session.output().line(MemberLines.json(member)));
            } else {
                session.output().lines(MemberLines.table(members));
            }
        }
    }

    @Command(
            name = "snapshot",
            description = "Takes a snapshot on every member, or on one node: flushes the state to disk and purges"
                    + " the Raft log up to it. History is not touched.",
            footer = {
                "",
                "Examples:",
                "  statehousectl cluster snapshot",
                "  statehousectl cluster snapshot --of node2:50051"
            })
    static final class TakeSnapshot extends CliCommand {
        @Option(names = "--of", paramLabel = "HOST:PORT", description = "Only this node.")
        String endpoint = "";

        @Override
        public void run() {
            var admin = session.client().admin();
            if (!endpoint.isEmpty()) {
                print(admin.takeSnapshot(endpoint));
                return;
            }
            var members = admin.clusterStatus().members();
            var endpoints = MemberEndpoints.of(admin, session.endpoints(), members);
            for (ClusterMember member : members) {
                snapshot(admin, member.nodeId(), endpoints.of(member));
            }
        }

        private void snapshot(AdminClient admin, String node, String at) {
            String obstacle = MemberEndpoints.whyUnreachable(at);
            if (!obstacle.isEmpty()) {
                session.output()
                        .failure(node + " cannot be reached from here: " + obstacle
                                + "; pass an address that reaches it in --address");
                exit = CommandExit.ERROR;
                return;
            }
            try {
                print(admin.takeSnapshot(at));
            } catch (Unavailable e) {
                // Continue with the other members, which may need the disk space even more.
                session.output().failure(node + ": " + e.getMessage());
                exit = CommandExit.ERROR;
            }
        }

        private void print(SnapshotResult taken) {
            printResult(
                    new JsonLine()
                            .text("node_id", taken.nodeId())
                            .number("commit_ts", taken.commitTs())
                            .number("log_entries_purged", taken.logEntriesPurged())
                            .number("log_entries_kept", taken.logEntriesKept()),
                    taken.nodeId() + " took a snapshot at commit_ts " + taken.commitTs() + ": "
                            + taken.logEntriesPurged() + " log entries purged, " + taken.logEntriesKept() + " kept");
        }
    }

    @Command(
            name = "transfer",
            description = "Transfers leadership to a member and waits until it leads.",
            footer = {"", "Example:", "  statehousectl cluster transfer n2"})
    static final class Transfer extends CliCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description = "The member. Default: the other voter that has applied most of the log.")
        String node = "";

        @Override
        public void run() {
            String leader = session.client().admin().transferLeadership(node);
            printResult(new JsonLine().text("leader_id", leader), "Leader is " + leader);
        }
    }

    @Command(
            name = "reset-time",
            description = {
                "Resets log time to the members' clocks. Log time expires keys and timestamps commits.",
                "Use it after the clocks ran ahead for a long time. Correct the clocks first."
            },
            footer = {"", "Example:", "  statehousectl cluster reset-time"})
    static final class ResetTime extends CliCommand {
        @Override
        public void run() {
            Duration ahead = session.client().admin().resetLogTime();
            printResult(
                    new JsonLine().number("ahead_ms", ahead.toMillis()),
                    ahead.isZero()
                            ? "Log time is not ahead of the clocks: nothing was changed"
                            : "Log time was reset to the clocks; it was ahead by " + text(ahead));
        }

        private static String text(Duration ahead) {
            return ahead.toDays() > 0
                    ? ahead.toDays() + " d " + ahead.toHoursPart() + " h"
                    : ahead.toHours() + " h " + ahead.toMinutesPart() + " min " + ahead.toSecondsPart() + " s";
        }
    }
}
