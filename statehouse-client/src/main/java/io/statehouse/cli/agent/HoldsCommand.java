package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.proto.agent.HoldContract;
import io.statehouse.proto.agent.HoldContract.HoldInfo;
import io.statehouse.proto.agent.HoldContract.HoldList;
import io.statehouse.proto.agent.HoldContract.LiftHold;
import io.statehouse.proto.agent.HoldContract.LiftedHold;
import io.statehouse.proto.agent.HoldContract.ListHolds;
import io.statehouse.proto.agent.HoldContract.PlacedHold;
import io.statehouse.proto.agent.HoldContract.SetHold;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code holds} command, which stops an agent, a tool or a label. */
@Command(
        name = "holds",
        description = "Stops an agent, a tool or a label until the hold is lifted.",
        subcommands = {HoldsCommand.ListAll.class, HoldsCommand.Place.class, HoldsCommand.Lift.class})
public final class HoldsCommand {
    private static final String SCOPE = "agent:NAME, tool:NAME or label:NAME=VALUE.";

    @Command(
            name = "list",
            description = "Lists the holds of the namespace.",
            footer = {"", "Example:", "  statehousectl holds list"})
    static final class ListAll extends CliCommand {
        @Override
        public void run() {
            Response<HoldList> all = AgentCalls.of(session).read(HoldContract.LIST, new ListHolds());
            list(
                    AgentCalls.items(HoldContract.LIST, all.json(), all.value().holds()),
                    Response::json,
                    "No holds in namespace '" + session.namespace() + "'",
                    List.of("SCOPE", "SINCE", "BY", "REASON"),
                    hold -> row(hold.value()));
        }

        private static List<String> row(HoldInfo hold) {
            return List.of(
                    hold.scope(),
                    hold.setAt(),
                    Objects.requireNonNullElse(hold.by(), ""),
                    Objects.requireNonNullElse(hold.reason(), ""));
        }
    }

    @Command(
            name = "set",
            description = "Pauses the runs in a scope at their next model request or tool call.",
            footer = {"", "Example:", "  statehousectl holds set tool:refund --reason 'wrong amounts'"})
    static final class Place extends CliCommand {
        @Parameters(index = "0", paramLabel = "SCOPE", description = SCOPE)
        String scope = "";

        @Mixin
        StopOptions stop = new StopOptions();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<PlacedHold> placed =
                    write.execute(session, HoldContract.SET, new SetHold(scope, stop.reason, stop.by));
            printResult(
                    placed.json(),
                    scope + " is on hold from commit " + placed.value().commitTs());
            StopOptions.printInFlight(session, placed.value().inFlight());
            for (String warning : Objects.requireNonNullElse(placed.value().warnings(), List.<String>of())) {
                session.output().remark("Warning: " + warning);
            }
        }
    }

    @Command(
            name = "lift",
            description = "Lifts a hold, which makes its runs ready.",
            footer = {"", "Example:", "  statehousectl holds lift tool:refund"})
    static final class Lift extends CliCommand {
        @Parameters(index = "0", paramLabel = "SCOPE", description = SCOPE)
        String scope = "";

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<LiftedHold> lifted = write.execute(session, HoldContract.LIFT, new LiftHold(scope));
            printResult(
                    lifted.json(),
                    lifted.value().lifted() ? "Lifted the hold on " + scope : scope + " was not on hold");
        }
    }
}
