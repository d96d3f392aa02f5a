package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.credentials.LoopbackFlow;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.SignInClient;
import io.statehouse.client.StatehouseException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "login",
        description = "Signs you in through the cluster's identity provider.",
        footer = {
            "",
            "By default, you confirm a code in a browser on any device (the device flow).",
            "Later commands for the same addresses use and renew the sign-in, unless they",
            "are given a token.",
            "",
            "Example:",
            "  statehousectl login --address https://statehouse.example.org:50051"
        })
public final class LoginCommand extends CliCommand {
    private static final int PORT_MAX = 65_535;

    @Option(names = "--browser", description = "Use a browser on this machine instead of the device flow.")
    boolean usesBrowser;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "With --browser, receive the redirect at http://127.0.0.1:PORT/callback. Default: any free port.")
    int port;

    @Override
    public void run() throws IOException, InterruptedException {
        if (port != 0 && !usesBrowser) {
            throw new UsageError("--port requires --browser; to select a node, use --address");
        }
        if (port < 0 || port > PORT_MAX) {
            throw new UsageError("--port is " + port + "; use 1 to " + PORT_MAX);
        }
        boolean hasToken = session.clientOptions().access().token() != null;
        String name = session.credentials().signIn(usesBrowser ? new LoopbackFlow(port, this::open) : this::deviceFlow);
        printResult(new JsonLine().text("name", name), "Signed in as " + name);
        if (hasToken) {
            session.output()
                    .remark(
                            "A token is also set, and takes precedence: unset $STATEHOUSE_TOKEN and $STATEHOUSE_TOKEN_FILE, and omit --token-file.");
        }
    }

    private void open(String url) {
        session.output().prompt("Open " + url + " in a browser on this machine");
        try {
            session.browser().open(url);
        } catch (IOException e) {
            session.output().remark("Cannot start a browser, so open the URL yourself: " + e.getMessage());
        }
    }

    private SignInClient.Tokens deviceFlow(SignInClient client) throws InterruptedException {
        try {
            return client.withDeviceCode(
                    (url, code) -> session.output().prompt("Open " + url + " and confirm the code " + code));
        } catch (StatehouseException.Refused e) {
            if (e.code() != RefusalCode.PERMISSION_DENIED) {
                session.output().remark("If the provider blocks the device flow, run statehousectl login --browser.");
            }
            throw e;
        }
    }
}
