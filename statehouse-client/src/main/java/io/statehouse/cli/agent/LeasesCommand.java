package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.client.Range;
import io.statehouse.proto.agent.LeaseContract;
import io.statehouse.proto.agent.LeaseContract.GetLease;
import io.statehouse.proto.agent.LeaseContract.LeaseInfo;
import io.statehouse.proto.agent.ReservedKeys;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "leases",
        description = "Lists the held leases of the namespace, with holder and number of waiters.",
        footer = {"", "Example:", "  statehousectl leases --prefix order/"})
public final class LeasesCommand extends CliCommand {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only resources with this prefix.")
    String prefix = "";

    @Override
    public void run() {
        List<Response<LeaseInfo>> held = new ArrayList<>();
        Range range = Range.of(ReservedKeys.LEASES)
                .prefix(ReservedKeys.LEASE_HELD + prefix)
                .read(session.read());
        for (String key : session.client().keys(range)) {
            Response<LeaseInfo> lease = AgentCalls.of(session)
                    .read(LeaseContract.GET, new GetLease(key.substring(ReservedKeys.LEASE_HELD.length())));
            // The lease may have expired or been released since it was listed.
            if (lease.value().held()) {
                held.add(lease);
            }
        }
        list(
                held,
                Response::json,
                "No leases are held in namespace '" + session.namespace() + "'",
                List.of("RESOURCE", "HOLDER", "TOKEN", "EXPIRES", "WAITING"),
                lease -> row(lease.value()));
    }

    private static List<String> row(LeaseInfo lease) {
        return List.of(
                lease.resource(),
                String.valueOf(lease.holder()),
                Long.toString(lease.token()),
                String.valueOf(lease.expiresAt()),
                Long.toString(lease.waiting()));
    }
}
