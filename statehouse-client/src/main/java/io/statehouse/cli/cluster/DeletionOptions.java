package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CommandContext;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The options of a command that starts deleting data. */
final class DeletionOptions {
    @Option(names = "--dry-run", description = "Show what would be deleted, and change nothing.")
    boolean isDryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation in a terminal.")
    boolean isConfirmed;

    /** Returns whether to proceed, and says so if the person declines. */
    boolean confirm(CommandContext session, String question) throws IOException {
        if (isConfirmed || session.confirms(question)) {
            return true;
        }
        session.output().failure("Nothing was changed");
        return false;
    }
}
