package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.client.ArchiveStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "archive",
        description = "Shows and flushes the continuous backup that the setting archive.url enables.",
        subcommands = {ArchiveCommand.Status.class, ArchiveCommand.Sync.class, ArchiveCommand.Upload.class})
public final class ArchiveCommand {
    @Command(
            name = "status",
            description = "Shows the lag, the restorable ranges, the last base and the last drill.",
            footer = {"", "Examples:", "  statehousectl archive status", "  statehousectl archive status --json"})
    static final class Status extends CliCommand {
        @Override
        public void run() {
            ArchiveStatus status = session.client().admin().archiveStatus();
            if (session.isJson()) {
                session.output().line(ArchiveText.json(status));
            } else {
                session.output().lines(ArchiveText.lines(status));
            }
        }
    }

    @Command(
            name = "sync",
            description = "Uploads now, and waits until every acknowledged commit can be restored.",
            footer = {"", "Examples:", "  statehousectl archive sync", "  statehousectl archive sync --wait 10m"})
    static final class Sync extends CliCommand {
        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                description = "How long to wait, at most the nodes' call.timeout.max.ms. Default: 1m.")
        String wait = "1m";

        @Override
        public void run() {
            ArchiveStatus status = session.client()
                    .withTimeout(OptionValues.duration(wait, "--wait"))
                    .admin()
                    .syncArchive();
            printResult(ArchiveText.json(status), "Archived up to commit_ts " + status.archivedCommitTs());
        }
    }

    @Command(
            name = "base",
            description = "Uploads a base now, and waits until it can be restored.",
            footer = {"", "Examples:", "  statehousectl archive base", "  statehousectl archive base --full --wait 10m"
            })
    static final class Upload extends CliCommand {
        @Option(names = "--full", description = "Also upload the pieces that the archive has, to replace damaged ones.")
        boolean full;

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                description = "How long to wait, at most the nodes' call.timeout.max.ms. Default: 1m.")
        String wait = "1m";

        @Override
        public void run() {
            ArchiveStatus status = session.client()
                    .withTimeout(OptionValues.duration(wait, "--wait"))
                    .admin()
                    .takeArchiveBase(full);
            printResult(ArchiveText.json(status), ArchiveText.uploadedBase(status));
        }
    }
}
