package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.StatehouseException.Unavailable;
import io.statehouse.client.VerifyResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "verify",
        description = "Verifies the store of every node in --address against its journal: each event, the hash"
                + " chain over them, and the state derived from them. The nodes keep serving.",
        footer = {
            "",
            "Example:",
            "  statehousectl verify --address node1:50051,node2:50051,node3:50051",
            "Exit code 1 if a node is not intact or does not respond."
        })
public final class VerifyCommand extends CliCommand {
    private static final long NANOS_BETWEEN_REMARKS = 2_000_000_000L;

    private long remarkedNanos = System.nanoTime();

    @Option(names = "--start-ts", paramLabel = "COMMIT_TS", description = "Verify only from this commit on.")
    long start;

    @Override
    public void run() {
        if (start < 0) {
            throw new UsageError("--start-ts is " + start + "; it must be 0 (all) or more");
        }
        for (String endpoint : session.endpoints()) {
            exit = isIntact(endpoint) ? exit : CommandExit.ERROR;
        }
    }

    private boolean isIntact(String endpoint) {
        var output = session.output();
        try {
            VerifyResult result =
                    session.client().admin().verify(endpoint, start, (done, all) -> remark(endpoint, done, all));
            if (session.isJson()) {
                output.line(json(endpoint, result));
            } else if (result.intact()) {
                output.success(endpoint + " is intact up to commit_ts " + result.verifiedTs() + ", chain "
                        + result.chainHash() + ", state " + result.digest()
                        + (result.rewritten() == 0
                                ? ""
                                : "; erasures rewrote " + Plural.of(result.rewritten(), "commit"))
                        + (result.hollow() == 0 ? "" : "; " + Plural.of(result.hollow(), "hollow commit")));
            } else {
                output.failure(endpoint + " is not intact: commit_ts " + result.firstBadTs() + ": " + result.reason());
            }
            return result.intact();
        } catch (Unavailable e) {
            output.failure(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void remark(String endpoint, long verifiedTs, long targetTs) {
        if (verifiedTs < targetTs && System.nanoTime() - remarkedNanos >= NANOS_BETWEEN_REMARKS) {
            remarkedNanos = System.nanoTime();
            session.output().remark(endpoint + ": " + verifiedTs + " of " + targetTs + " commits");
        }
    }

    private static JsonLine json(String endpoint, VerifyResult result) {
        return new JsonLine()
                .text("endpoint", endpoint)
                .truth("intact", result.intact())
                .number("verified_ts", result.verifiedTs())
                .number("first_bad_ts", result.firstBadTs())
                .text("reason", result.reason())
                .text("chain_hash", result.chainHash())
                .text("digest", result.digest())
                .number("rewritten", result.rewritten())
                .number("hollow", result.hollow());
    }
}
