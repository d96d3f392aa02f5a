package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "logout",
        description = "Deletes the saved sign-in for these addresses, and revokes its refresh token.",
        footer = {"", "Example:", "  statehousectl logout --address https://statehouse.example.org:50051"})
public final class LogoutCommand extends CliCommand {
    @Override
    public void run() throws IOException {
        List<String> names = session.credentials().signOut();
        String sentence = names.isEmpty()
                ? "Nobody is signed in at " + String.join(", ", session.endpoints())
                : "Signed out " + String.join(", ", names);
        printResult(new JsonLine().texts("signed_out", names), sentence);
    }
}
