package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.ProgressOutput;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Backup;
import io.statehouse.client.StatehouseException.Unavailable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Copies the state of one node into a directory while the cluster keeps serving. The"
                + " backup holds every commit acknowledged before it began, with its commit_ts and time."
                + " statehoused restore creates a new cluster from it.",
        footer = {
            "",
            "Examples:",
            "  statehousectl backup /backups/2026-11-21",
            "  statehousectl backup /backups/2026-11-21 --address node2:50051",
            "The directory must be new or empty. The first node of --address that responds is used."
        })
public final class BackupCommand extends CliCommand {
    private static final long MIB = 1L << 20;

    @Parameters(index = "0", paramLabel = "DIR", description = "The directory to write.")
    String directory = "";

    @Override
    public void run() throws IOException {
        Backup backup = backup(session.endpoints());
        printResult(
                new JsonLine()
                        .text("directory", directory)
                        .text("cluster_id", backup.clusterId())
                        .text("node_id", backup.nodeId())
                        .number("commit_ts", backup.commitTs())
                        .text("committed_at", backup.committedAt().toString())
                        .text("chain_hash", backup.chainHash())
                        .text("digest", backup.digest())
                        .number("files", backup.files())
                        .number("bytes", backup.bytes()),
                "Backed up to " + directory + " from " + backup.nodeId() + ": commit_ts " + backup.commitTs() + " of "
                        + backup.committedAt() + ", " + backup.files() + " files, " + backup.bytes() + " bytes, chain "
                        + backup.chainHash() + ", state " + backup.digest());
    }

    private Backup backup(List<String> endpoints) throws IOException {
        var remarks = new ProgressOutput(session);
        var path = InputText.path(directory);
        for (int i = 0; ; i++) {
            try {
                return session.client()
                        .admin()
                        .backup(
                                endpoints.get(i),
                                path,
                                (done, all) -> remarks.print(() -> done / MIB + " of " + all / MIB + " MiB"));
            } catch (Unavailable e) {
                if (i == endpoints.size() - 1) {
                    throw e;
                }
                session.output().remark(e.getMessage() + "; trying " + endpoints.get(i + 1));
            }
        }
    }
}
