package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.StatehouseException;
import picocli.CommandLine.Command;

@Command(
        name = "health",
        description = "Checks whether a node is serving.",
        footer = {"", "Example:", "  statehousectl health --address node1:50051 --timeout 1"})
public final class HealthCommand extends CliCommand {
    private static final String SERVING = "ok";

    @Override
    public void run() {
        try {
            report(session.clientOfOneNode().health());
        } catch (StatehouseException e) {
            if (session.isJson()) {
                session.output().line(json(false, "unreachable"));
            }
            throw e;
        }
    }

    private void report(String status) {
        boolean isHealthy = status.equals(SERVING);
        if (session.isJson()) {
            session.output().line(json(isHealthy, status));
        } else if (isHealthy) {
            session.output().success("Daemon is healthy");
        } else {
            session.output().failure("Daemon is not healthy: " + status);
        }
        exit = isHealthy ? CommandExit.OK : CommandExit.ERROR;
    }

    private static JsonLine json(boolean isHealthy, String status) {
        return new JsonLine().truth("healthy", isHealthy).text("status", status);
    }
}
