package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Shows the version of a node. (--version shows that of statehousectl.)",
        footer = {"", "Example:", "  statehousectl version --json"})
public final class VersionCommand extends CliCommand {
    @Override
    public void run() {
        var server = session.client().version();
        if (session.isJson()) {
            session.output()
                    .line(new JsonLine().text("version", server.version()).text("git_sha", server.gitSha()));
        } else {
            session.output().line("Version: " + server.version());
            session.output().line("Git SHA: " + server.gitSha());
        }
    }
}
