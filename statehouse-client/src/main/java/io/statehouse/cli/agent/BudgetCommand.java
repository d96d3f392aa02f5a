package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.JsonText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code budget}: what agents may spend. */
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

    /** Amounts by unit. They are sent as text, and the server says what is wrong with them. */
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

        Map<String, @Nullable Object> params() {
            Map<String, @Nullable Object> params = new HashMap<>();
            params.put("tokens", tokens);
            params.put("money", money);
            params.put("calls", calls);
            return params;
        }
    }

    /** The amounts that a field holds, for people: {@code 0.25 money, 3 calls}. */
    private static String amounts(String json, String field) {
        String byUnit = JsonText.field(json, field);
        List<String> amounts = UNITS.stream()
                .filter(unit -> !JsonText.field(byUnit, unit).equals("null"))
                .map(unit -> JsonText.field(byUnit, unit) + " " + unit)
                .toList();
        return amounts.isEmpty() ? "nothing" : String.join(", ", amounts);
    }

    private static String named(String budget, String period) {
        return budget + (period.equals("total") ? " in total" : " per " + period);
    }

    @Command(
            name = "set",
            description = "Sets the limits of a budget; an omitted unit is counted but not limited. Needs the"
                    + " operator role in the namespace.",
            footer = {
                "",
                "Examples:",
                "  statehousectl budget set namespace --per month --money 500",
                "  statehousectl budget set agent:buyer --per day --money 25.00 --tokens 1000000"
            })
    static final class Set extends CliCommand {
        @Parameters(
                index = "0",
                paramLabel = "BUDGET",
                description = "namespace, agent:NAME, session:ID or label:TEXT.")
        String budget = "";

        @Option(names = "--per", paramLabel = "PERIOD", description = "total, day or month (UTC). Default: total.")
        String period = "total";

        @Mixin
        Amounts limits = new Amounts();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Map<String, @Nullable Object> params = limits.params();
            params.put("budget", budget);
            params.put("period", period);
            String set = write.execute(session, "budget.set", params);
            String bounds = amounts(set, "limits");
            answer(
                    set,
                    "Budget " + named(budget, period) + " is "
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
            var unused = write.execute(session, "budget.remove", Map.of("budget", budget, "period", period));
            session.output().success("Removed budget " + named(budget, period));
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
            List<String> periods = JsonText.elements(session.prompt("budget.get", Map.of("budget", budget)));
            if (session.isJson()) {
                session.output().lines(periods);
                return;
            }
            for (String period : periods) {
                session.output().line("Budget: " + named(budget, JsonText.text(period, "period")));
                session.output().line("Limits: " + amounts(period, "limits"));
                session.output().line("Spent: " + amounts(period, "spent"));
                session.output().line("Reserved: " + amounts(period, "reserved"));
                session.output().line("Left: " + amounts(period, "left"));
                for (String held : JsonText.elements(JsonText.field(period, "held_by"))) {
                    session.output()
                            .line("  " + JsonText.text(held, "id") + "  "
                                    + amounts(held, "reserved") + "  until "
                                    + JsonText.text(held, "expires_at"));
                }
            }
        }
    }

    @Command(
            name = "list",
            description = "Lists the budgets of the namespace.",
            footer = {"", "Example:", "  statehousectl budget list"})
    static final class ListAll extends CliCommand {
        @Override
        public void run() {
            List<String> budgets = session.askForAll("budget.list", "budgets", Map.of());
            list(
                    budgets,
                    budget -> budget,
                    "No budgets in namespace '" + session.namespace() + "'",
                    List.of("BUDGET", "PER", "LIMITS", "SPENT", "RESERVED"),
                    budget -> List.of(
                            JsonText.text(budget, "budget"),
                            JsonText.text(budget, "period"),
                            amounts(budget, "limits"),
                            amounts(budget, "spent"),
                            amounts(budget, "reserved")));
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
            Map<String, @Nullable Object> params = most.params();
            params.put("agent", agent);
            params.put("session", sessionId);
            params.put("labels", labels);
            params.put("model", model);
            params.put("tool", tool);
            params.put("ttl_ms", OptionValues.age(life, "--expires-in").toMillis());
            String reservation = write.execute(session, "budget.reserve", params);
            session.output().line(session.isJson() ? reservation : JsonText.text(reservation, "id"));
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
            Map<String, @Nullable Object> params = spent.params();
            params.put("id", id);
            String settled = write.execute(session, "budget.settle", params);
            boolean isOver = !JsonText.field(settled, "over").equals("null");
            boolean isLate = JsonText.field(settled, "late").equals("true");
            answer(
                    settled,
                    "Charged " + amounts(settled, "spent")
                            + (isOver ? "; exceeds the reservation by " + amounts(settled, "over") : "")
                            + (isLate ? "; the reservation had expired" : ""));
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
            String released = write.execute(session, "budget.release", Map.of("id", id));
            answer(released, "Released " + amounts(released, "reserved"));
        }
    }

    @Command(
            name = "usage",
            description = "Sums the charges of all sessions.",
            footer = {"", "Example:", "  statehousectl budget usage --by day,model --from 2026-10-01"})
    static final class Usage extends CliCommand {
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
            Map<String, @Nullable Object> params = new HashMap<>();
            params.put("by", by);
            params.put("from", from);
            params.put("to", to);
            List<String> sums = JsonText.elements(session.prompt("budget.usage", params));
            List<String> names = Stream.concat(by.stream(), UNITS.stream()).toList();
            list(
                    sums,
                    sum -> sum,
                    "Nothing was charged in namespace '" + session.namespace() + "'",
                    names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList(),
                    sum -> names.stream().map(name -> cell(sum, name)).toList());
        }

        private static String cell(String sum, String name) {
            String value = JsonText.field(sum, name);
            String text = value.startsWith("\"") ? JsonText.string(value) : value;
            return text.isEmpty() ? "-" : text;
        }
    }
}
