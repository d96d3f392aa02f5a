package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.JsonLine;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "login",
        description = "Signs you in through the cluster's identity provider, in a browser on any device.",
        footer = {
            "",
            "Later commands for the same addresses use and renew the sign-in, unless they",
            "are given a token.",
            "",
            "Example:",
            "  statehousectl login --address https://statehouse.example.org:50051"
        })
public final class LoginCommand extends CliCommand {
    @Override
    public void run() throws IOException, InterruptedException {
        boolean hasToken = session.clientOptions().access().token() != null;
        String name = session.credentials()
                .signIn((url, code) -> session.output().prompt("Open " + url + " and confirm the code " + code));
        printResult(new JsonLine().text("name", name), "Signed in as " + name);
        if (hasToken) {
            session.output()
                    .remark(
                            "A token is also set, and takes precedence: unset $STATEHOUSE_TOKEN and $STATEHOUSE_TOKEN_FILE, and omit --token-file.");
        }
    }
}
