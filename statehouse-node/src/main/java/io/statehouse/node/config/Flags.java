package io.statehouse.node.config;

import io.statehouse.proto.file.TypedPath;
import io.statehouse.proto.text.Quotes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Parses the command line of statehoused: a flag for each {@link Setting}, {@code dev}, {@code config print}, and the
 * commands of {@link OfflineFlags}.
 */
public final class Flags {
    private static final String NAME = "statehoused";
    private static final String CONFIG = "--config";
    private static final String CONFIG_ENV = "STATEHOUSE_CONFIG";
    private static final String DEV = "dev";
    private static final String DEMO = "--demo";

    private static final List<Setting> ADDRESSES = List.of(Setting.ADDR, Setting.HTTP_ADDR, Setting.RAFT_ADDR);

    private static final List<Setting> ALL = List.of(Setting.values());

    private final CommandLine commandLine;

    public Flags(String version) {
        CommandSpec main = withSettings(CommandSpec.create().name(NAME), ALL);
        main.usageMessage()
                .description(
                        "Runs one node of Statehouse.", "Precedence: flag, then environment, then file, then default.")
                .abbreviateSynopsis(true);
        main.version(version);
        main.addOption(OptionSpec.builder("--version")
                .versionHelp(true)
                .description("Prints the version.")
                .build());
        CommandSpec config = withHelp(CommandSpec.create());
        config.usageMessage().description("Inspects the configuration.");
        CommandSpec print = withSettings(CommandSpec.create(), ALL);
        print.usageMessage()
                .description("Prints every setting and where it comes from.")
                .abbreviateSynopsis(true);
        main.addSubcommand("config", config.addSubcommand("print", print));
        main.addSubcommand(DEV, dev());
        OfflineFlags.addTo(main, settings -> withSettings(CommandSpec.create(), settings));
        commandLine = new CommandLine(main);
        commandLine.registerConverter(Path.class, text -> TypedPath.of(Quotes.without(text)));
    }

    private static CommandSpec dev() {
        CommandSpec dev = withHelp(CommandSpec.create());
        dev.usageMessage()
                .description(
                        "Runs one durable node for development, on loopback and without tokens, until Ctrl-C.",
                        "Initializes an empty directory. Limits can be set in the environment.");
        dev.addPositional(PositionalParamSpec.builder()
                .index("0")
                .arity("0..1")
                .type(Path.class)
                .paramLabel("DIR")
                .description("The data directory. Default: ./state.")
                .build());
        dev.addOption(OptionSpec.builder(DEMO)
                .description("Runs the example agents first, so that the dashboard has data.")
                .build());
        for (Setting address : ADDRESSES) {
            dev.addOption(OptionSpec.builder(address.flag())
                    .type(String.class)
                    .paramLabel("HOST:PORT")
                    .description(address.meaning() + " Default: " + address.fallback() + ".")
                    .build());
        }
        return dev;
    }

    private static CommandSpec withHelp(CommandSpec spec) {
        return spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Prints this help.")
                .build());
    }

    private static CommandSpec withSettings(CommandSpec spec, List<Setting> settings) {
        withHelp(spec)
                .addOption(OptionSpec.builder(CONFIG)
                        .type(Path.class)
                        .paramLabel("FILE")
                        .description("Configuration file of key=value lines. (" + CONFIG_ENV + ")")
                        .build());
        for (Setting setting : settings) {
            spec.addOption(OptionSpec.builder(setting.flag())
                    .type(String.class)
                    .arity(setting.isSwitch() ? "0..1" : "1")
                    .fallbackValue("true")
                    .paramLabel(setting.isSwitch() ? "true|false" : "VALUE")
                    .description(setting.meaning() + " (" + String.join(", ", setting.envs()) + ", default: "
                            + setting.fallback() + ")")
                    .build());
        }
        return spec;
    }

    /** The action that a command line requests. */
    public sealed interface Action {
        record Run(Settings settings) implements Action {}

        /** {@code statehoused dev}, with the addresses that were given as flags. */
        record Dev(Path directory, Map<Setting, String> addresses, boolean loadsDemo) implements Action {}

        record PrintConfig(Settings settings) implements Action {}

        /** An offline command on the data directory of a stopped node. */
        record Offline(OfflineCommand action) implements Action {}

        /** Text to print before exiting, such as the help or the version. */
        record Print(String text) implements Action {}
    }

    /** Parses a command line, or throws a {@link ConfigException} if it is invalid. */
    public Action parse(String[] arguments, Map<String, String> environment) {
        ParseResult result;
        try {
            result = commandLine.parseArgs(arguments);
        } catch (ParameterException e) {
            throw new ConfigException(e.getMessage() + "; see statehoused --help");
        }
        if (result.isVersionHelpRequested()) {
            return new Action.Print(
                    String.join("\n", commandLine.getCommandSpec().version()));
        }
        List<ParseResult> commands = commands(result);
        ParseResult deepest = commands.getLast();
        boolean isHelpWanted = commands.stream().anyMatch(ParseResult::isUsageHelpRequested);
        if (isHelpWanted || deepest.commandSpec().name().equals("config")) {
            return new Action.Print(deepest.commandSpec().commandLine().getUsageMessage());
        }
        if (deepest.commandSpec().name().equals(DEV)) {
            return devAction(result, deepest);
        }
        Settings settings = Settings.resolve(flags(commands), environment, file(commands, environment));
        return switch (deepest.commandSpec().name()) {
            case NAME -> new Action.Run(settings);
            case "print" -> new Action.PrintConfig(settings);
            default -> new Action.Offline(OfflineFlags.toCommand(deepest, settings));
        };
    }

    private static Action devAction(ParseResult program, ParseResult dev) {
        if (!program.matchedOptions().isEmpty()) {
            throw new ConfigException(program.matchedOptions().getFirst().longestName()
                    + " cannot precede dev; statehoused dev --help lists its flags");
        }
        Path directory = dev.matchedPositionalValue(0, Path.of("state"));
        if (directory.toString().isEmpty()) {
            throw new ConfigException("DIR is blank; name a directory, such as ./state");
        }
        return new Action.Dev(directory.toAbsolutePath().normalize(), flags(List.of(dev)), dev.hasMatchedOption(DEMO));
    }

    /** Returns the program and its subcommands. Each may have flags; if several set the same one, the last wins. */
    private static List<ParseResult> commands(ParseResult program) {
        List<ParseResult> commands = new ArrayList<>(List.of(program));
        for (ParseResult last = program; last.hasSubcommand(); ) {
            last = last.subcommand();
            commands.add(last);
        }
        return commands;
    }

    private static @Nullable Path file(List<ParseResult> commands, Map<String, String> environment) {
        Path flag = null;
        for (ParseResult command : commands) {
            flag = command.matchedOptionValue(CONFIG, flag);
        }
        String fromEnvironment = Quotes.without(environment.getOrDefault(CONFIG_ENV, ""));
        if (flag != null || fromEnvironment.isEmpty()) {
            return flag;
        }
        try {
            return TypedPath.of(fromEnvironment);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(CONFIG_ENV + ": " + e.getMessage());
        }
    }

    private static Map<Setting, String> flags(List<ParseResult> commands) {
        Map<Setting, String> flags = new EnumMap<>(Setting.class);
        for (ParseResult command : commands) {
            for (Setting setting : Setting.values()) {
                String text = command.matchedOptionValue(setting.flag(), null);
                if (text != null) {
                    flags.put(setting, Quotes.without(text));
                }
            }
        }
        return flags;
    }
}
