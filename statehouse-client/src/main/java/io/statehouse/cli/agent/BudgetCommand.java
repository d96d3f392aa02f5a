package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Money;
import io.statehouse.client.Json;
import io.statehouse.proto.agent.BudgetContract;
import io.statehouse.proto.agent.BudgetContract.BudgetDetail;
import io.statehouse.proto.agent.BudgetContract.BudgetInfo;
import io.statehouse.proto.agent.BudgetContract.BudgetLimits;
import io.statehouse.proto.agent.BudgetContract.BudgetPage;
import io.statehouse.proto.agent.BudgetContract.BudgetPeriod;
import io.statehouse.proto.agent.BudgetContract.ChangedReservation;
import io.statehouse.proto.agent.BudgetContract.GetBudget;
import io.statehouse.proto.agent.BudgetContract.GetUsage;
import io.statehouse.proto.agent.BudgetContract.GivenAmounts;
import io.statehouse.proto.agent.BudgetContract.ListBudgets;
import io.statehouse.proto.agent.BudgetContract.Quantities;
import io.statehouse.proto.agent.BudgetContract.ReleaseReservation;
import io.statehouse.proto.agent.BudgetContract.RemoveBudget;
import io.statehouse.proto.agent.BudgetContract.ReservationInfo;
import io.statehouse.proto.agent.BudgetContract.SetBudget;
import io.statehouse.proto.agent.BudgetContract.SettleReservation;
import io.statehouse.proto.agent.BudgetContract.SettledReservation;
import io.statehouse.proto.agent.RawJson;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code budget} command, which limits and tracks the spending of agents. */
@Command(
        name = "budget",
        description = "Sets budgets, and reserves and settles what agents spend.",
        subcommands = {
            BudgetCommand.Set.class,
            BudgetCommand.Remove.class,
            BudgetCommand.Show.class,
            BudgetCommand.ListAll.class,
            BudgetCommand.Reserve.class,
            BudgetCommand.Settle.class,
            BudgetCommand.Release.class,
            BudgetCommand.Usage.class
        })
public final class BudgetCommand {
    private static final List<String> UNITS = List.of("tokens", "money", "calls");

    /** Amounts by unit. They are sent as strings, which the server validates. */
    static final class Amounts {
        @Option(names = "--tokens", paramLabel = "N", description = "Number of model tokens.")
        @Nullable
        String tokens;

        @Option(names = "--money", paramLabel = "AMOUNT", description = "Money, such as 0.25.")
        @Nullable
        String money;

        @Option(names = "--calls", paramLabel = "N", description = "Number of calls.")
        @Nullable
        String calls;

        GivenAmounts given() {
            return new GivenAmounts(string(tokens), string(money), string(calls));
        }

        private static @Nullable RawJson string(@Nullable String amount) {
            return amount == null ? null : RawJson.of(Json.of(amount).text());
        }
    }

    /** Formats amounts, such as {@code $0.25, 3 calls}. */
    private static String amounts(Quantities amounts) {
        List<String> parts = new ArrayList<>();
        if (amounts.tokens() != null) {
            parts.add(amounts.tokens() + " tokens");
        }
        if (amounts.money() != null) {
            parts.add(Money.of(amounts.money()));
        }
        if (amounts.calls() != null) {
            parts.add(amounts.calls() + " calls");
        }
        return parts.isEmpty() ? "nothing" : String.join(", ", parts);
    }

    private static boolean isDefault(BudgetInfo budget) {
        return budget.budget().matches("label:[^=]+=\\*");
    }

    private static String named(String budget, BudgetPeriod period) {
        return budget + (period == BudgetPeriod.TOTAL ? " in total" : " per " + period.word());
    }

    @Command(
            name = "set",
            description = "Sets the limits of a budget; an omitted unit is counted but not limited. Needs the"
                    + " operator role in the namespace.",
            footer = {
                "",
                "Examples:",
                "  statehousectl budget set namespace --per month --money 500",
                "  statehousectl budget set agent:buyer --per day --money 25.00 --tokens 1000000",
                "  statehousectl budget set 'label:user=*' --per day --money 2"
            })
    static final class Set extends CliCommand {
        @Parameters(
                index = "0",
                paramLabel = "BUDGET",
                description =
                        "namespace, agent:NAME, session:ID or label:TEXT. label:NAME=* gives each value of the label these limits, unless it has its own for the period.")
        String budget = "";

        @Option(names = "--per", paramLabel = "PERIOD", description = "total, day or month (UTC). Default: total.")
        String period = "total";

        @Mixin
        Amounts limits = new Amounts();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            BudgetPeriod per = AgentCalls.word(BudgetPeriod.class, "--per", period);
            Response<BudgetLimits> set =
                    write.execute(session, BudgetContract.SET, new SetBudget(budget, per, limits.given()));
            String bounds = amounts(set.value().limits());
            printResult(
                    set.json(),
                    "Budget " + named(budget, per) + " is "
                            + (bounds.equals("nothing") ? "tracked without a limit" : bounds));
        }
    }

    @Command(
            name = "remove",
            description = "Removes a budget and its limits. Needs the operator role in the namespace.",
            footer = {"", "Example:", "  statehousectl budget remove agent:buyer --per day"})
    static final class Remove extends CliCommand {
        @Parameters(index = "0", paramLabel = "BUDGET", description = "The budget.")
        String budget = "";

        @Option(names = "--per", paramLabel = "PERIOD", description = "total, day or month. Default: total.")
        String period = "total";

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            BudgetPeriod per = AgentCalls.word(BudgetPeriod.class, "--per", period);
            write.execute(session, BudgetContract.REMOVE, new RemoveBudget(budget, per));
            session.output().success("Removed budget " + named(budget, per));
        }
    }

    @Command(
            name = "show",
            description = "Shows a budget for each of its periods, and its open reservations.",
            footer = {"", "Example:", "  statehousectl budget show agent:buyer"})
    static final class Show extends CliCommand {
        @Parameters(index = "0", paramLabel = "BUDGET", description = "The budget.")
        String budget = "";

        @Override
        public void run() {
            for (Response<BudgetDetail> period :
                    AgentCalls.of(session).list(BudgetContract.GET, new GetBudget(budget))) {
                session.output().lines(session.isJson() ? List.of(period.json()) : lines(period.value()));
            }
        }

        private static List<String> lines(BudgetDetail detail) {
            BudgetInfo budget = detail.budget();
            if (isDefault(budget)) {
                return List.of(
                        "Budget: " + named(budget.budget(), budget.period()),
                        "Limits: " + amounts(budget.limits()) + " each",
                        "This is a default. Replace * with a value to see its spending.");
            }
            List<String> lines = new ArrayList<>(List.of(
                    "Budget: " + named(budget.budget(), budget.period()),
                    "Limits: " + amounts(budget.limits())
                            + (budget.inheritedFrom() == null ? "" : " (default " + budget.inheritedFrom() + ")"),
                    "Spent: " + amounts(budget.spent()),
                    "Reserved: " + amounts(budget.reserved()),
                    "Left: " + amounts(budget.left())));
            for (ReservationInfo held : detail.heldBy()) {
                lines.add("  " + held.id() + "  " + amounts(held.reserved()) + "  until " + held.expiresAt());
            }
            return Collections.unmodifiableList(lines);
        }
    }

    @Command(
            name = "list",
            description = "Lists the budgets of the namespace.",
            footer = {"", "Example:", "  statehousectl budget list"})
    static final class ListAll extends CliCommand {
        @Override
        public void run() {
            List<Response<BudgetInfo>> budgets = AgentCalls.of(session)
                    .allPages(
                            BudgetContract.LIST,
                            after -> new ListBudgets(null, after),
                            BudgetPage::budgets,
                            BudgetPage::next);
            list(
                    budgets,
                    Response::json,
                    "No budgets in namespace '" + session.namespace() + "'",
                    List.of("BUDGET", "PER", "LIMITS", "SPENT", "RESERVED"),
                    budget -> row(budget.value()));
        }

        private static List<String> row(BudgetInfo budget) {
            if (isDefault(budget)) {
                return List.of(budget.budget(), budget.period().word(), amounts(budget.limits()) + " each", "-", "-");
            }
            return List.of(
                    budget.budget(),
                    budget.period().word(),
                    amounts(budget.limits()),
                    amounts(budget.spent()),
                    amounts(budget.reserved()));
        }
    }

    @Command(
            name = "reserve",
            description = "Reserves the maximum cost of a call from all budgets that apply, or from none, and"
                    + " prints the reservation id.",
            footer = {"", "Example:", "  statehousectl budget reserve --agent buyer --model large --money 0.25"})
    static final class Reserve extends CliCommand {
        @Option(names = "--agent", paramLabel = "NAME", description = "The agent that makes the call.")
        @Nullable
        String agent;

        @Option(names = "--session", paramLabel = "ID", description = "The session of the call.")
        @Nullable
        String sessionId;

        @Option(names = "--label", paramLabel = "TEXT", description = "A label; may be given several times.")
        List<String> labels = new ArrayList<>();

        @Option(names = "--model", paramLabel = "NAME", description = "The model that is called.")
        @Nullable
        String model;

        @Option(names = "--tool", paramLabel = "NAME", description = "The tool that is called.")
        @Nullable
        String tool;

        @Option(
                names = "--expires-in",
                paramLabel = "TIME",
                description =
                        "The reservation expires after this time unless settled or released: 90s, 15m, 12h. Default: 10m.")
        String life = "10m";

        @Mixin
        Amounts most = new Amounts();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            long ttl = OptionValues.age(life, "--expires-in").toMillis();
            var request =
                    new BudgetContract.Reserve(agent, sessionId, labels, model, tool, most.given(), ttl, null, null);
            Response<ChangedReservation> reserved = write.execute(session, BudgetContract.RESERVE, request);
            session.output()
                    .line(
                            session.isJson()
                                    ? reserved.json()
                                    : reserved.value().reservation().id());
        }
    }

    @Command(
            name = "settle",
            description = "Charges the actual cost of a call; an omitted unit is charged as reserved.",
            footer = {"", "Example:", "  statehousectl budget settle ID --money 0.19"})
    static final class Settle extends CliCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The reservation.")
        String id = "";

        @Mixin
        Amounts spent = new Amounts();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<SettledReservation> response = write.execute(
                    session, BudgetContract.SETTLE, new SettleReservation(id, spent.given(), null, null, null, null));
            SettledReservation settled = response.value();
            printResult(
                    response.json(),
                    "Charged " + amounts(settled.spent())
                            + (settled.over() == null ? "" : "; exceeds the reservation by " + amounts(settled.over()))
                            + (settled.late() ? "; the reservation had expired" : ""));
        }
    }

    @Command(
            name = "release",
            description = "Releases a reservation without a charge.",
            footer = {"", "Example:", "  statehousectl budget release ID"})
    static final class Release extends CliCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The reservation.")
        String id = "";

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<ChangedReservation> released =
                    write.execute(session, BudgetContract.RELEASE, new ReleaseReservation(id, null));
            printResult(
                    released.json(),
                    "Released " + amounts(released.value().reservation().reserved()));
        }
    }

    @Command(
            name = "usage",
            description = "Sums the charges of all sessions.",
            footer = {"", "Example:", "  statehousectl budget usage --by day,model --from 2026-10-01"})
    static final class Usage extends CliCommand {
        private static final String ESTIMATED = "estimated";

        @Option(
                names = "--by",
                paramLabel = "NAME",
                split = ",",
                description = "Group by day, agent, model or tool; separate several with commas.")
        List<String> by = new ArrayList<>();

        @Option(names = "--from", paramLabel = "DAY", description = "Since this day (UTC), such as 2026-10-01.")
        @Nullable
        String from;

        @Option(names = "--to", paramLabel = "DAY", description = "Up to this day.")
        @Nullable
        String to;

        @Override
        public void run() {
            // The columns are the members that the user named, so the rows stay JSON.
            List<String> sums = AgentCalls.of(session).list(BudgetContract.USAGE, new GetUsage(by, from, to)).stream()
                    .map(Response::json)
                    .toList();
            List<String> names = new ArrayList<>(by);
            names.addAll(UNITS);
            if (sums.stream().anyMatch(sum -> !JsonText.field(sum, ESTIMATED).equals("null"))) {
                names.add(ESTIMATED);
            }
            list(
                    sums,
                    sum -> sum,
                    "Nothing was charged in namespace '" + session.namespace() + "'",
                    names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList(),
                    sum -> names.stream().map(name -> cell(sum, name)).toList());
        }

        private static String cell(String sum, String name) {
            String value = JsonText.field(sum, name);
            if (name.equals(ESTIMATED)) {
                return value.equals("null")
                        ? "-"
                        : String.join(
                                ", ",
                                JsonText.fields(value).stream()
                                        .map(unit -> unit.name() + " " + cell(value, unit.name()))
                                        .toList());
            }
            if (name.equals("money") && !value.equals("null")) {
                return Money.of(new BigDecimal(value));
            }
            String text = value.startsWith("\"") ? JsonText.string(value) : value;
            return text.isEmpty() ? "-" : text;
        }
    }
}
