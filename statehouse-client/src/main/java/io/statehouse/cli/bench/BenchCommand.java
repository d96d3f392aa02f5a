package io.statehouse.cli.bench;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "bench",
        description = "Measures the cluster under load. Writes to agents named bench-N of the namespace.",
        footer = {
            "",
            "Examples:",
            "  statehousectl bench --concurrency 256 --duration 30s",
            "  statehousectl bench --mode open --rate 5000 --read-ratio 0.8 --json",
            "  statehousectl bench --concurrency 16 --duration 60s    # kill the leader meanwhile, read the write gap"
        })
public final class BenchCommand extends CliCommand {
    private static final int CLIENTS_MAX = 256;

    @Option(
            names = "--mode",
            paramLabel = "closed|open",
            description = {
                "closed: each caller waits for a response before its next operation; open: operations"
                        + " start at --rate,",
                "and latency counts from the scheduled start, so it includes stalls. Default: closed."
            })
    BenchPlan.Mode mode = BenchPlan.Mode.CLOSED;

    @Option(names = "--rate", paramLabel = "N", description = "Operations per second in the open mode.")
    long rate;

    @Option(names = "--concurrency", paramLabel = "N", description = "Concurrent operations. Default: 64.")
    int concurrency = 64;

    @Option(names = "--read-ratio", paramLabel = "R", description = "The share of reads, 0 to 1. Default: 0.")
    double readRatio;

    int valueBytes = 256;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "The size of a value. Default: 256.")
    void valueSize(String text) {
        valueBytes = (int) Math.min(OptionValues.size(text, "--value-size"), Integer.MAX_VALUE);
    }

    @Option(names = "--agents", paramLabel = "N", description = "Number of agents. Default: 64.")
    int agents = 64;

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys per agent. Default: 64.")
    int keys = 64;

    @Option(names = "--warmup", paramLabel = "TIME", description = "How long to run before measuring. Default: 3s.")
    String warmup = "3s";

    @Option(names = "--duration", paramLabel = "TIME", description = "How long to measure. Default: 10s.")
    String duration = "10s";

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Client instances, each with its own connections. Default: 1.")
    int clients = 1;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed for the order of operations. Default: 1.")
    long seed = 1;

    @Override
    public void run() throws InterruptedException {
        session.requireMain();
        var plan = plan();
        List<StatehouseClient> connected = new ArrayList<>();
        try {
            for (int i = 0; i < clients; i++) {
                // A callback only wakes a waiting thread.
                connected.add(StatehouseClient.connect(session.signedInOptions(), Runnable::run));
            }
            // Fail the command if the cluster is unreachable, instead of reporting errors as a result.
            connected.get(0).health();
            report(plan, new BenchLoad(connected, plan, session.read()).run());
        } finally {
            connected.forEach(StatehouseClient::close);
        }
    }

    private BenchPlan plan() {
        if (clients < 1 || clients > CLIENTS_MAX) {
            throw new UsageError("--clients must be 1 to " + CLIENTS_MAX);
        }
        return new BenchPlan(
                mode,
                rate,
                concurrency,
                readRatio,
                valueBytes,
                agents,
                keys,
                OptionValues.isZero(warmup, "--warmup") ? Duration.ZERO : OptionValues.duration(warmup, "--warmup"),
                OptionValues.duration(duration, "--duration"),
                seed);
    }

    private void report(BenchPlan plan, BenchLoad load) {
        var report = new BenchReport(plan, load);
        if (session.isJson()) {
            session.output().line(report.json());
        } else {
            session.output().lines(report.table());
        }
    }
}
