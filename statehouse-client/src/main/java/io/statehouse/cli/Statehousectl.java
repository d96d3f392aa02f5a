package io.statehouse.cli;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.command.CommandEnvironment;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.command.ErrorText;
import io.statehouse.cli.data.CommitCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.output.UnwrittenException;
import io.statehouse.proto.text.Spelling;
import io.statehouse.proto.text.TypedText;
import io.statehouse.proto.text.YesOrNo;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of statehousectl: parses the arguments, runs one command, and reports any failure in one line. */
public final class Statehousectl {
    private static final int TYPO_DISTANCE_MAX = 2;

    private Statehousectl() {}

    /** Runs the command that the arguments name and ends the process with its exit code. */
    public static void main(String[] args) {
        System.exit(runInProcess(args).number());
    }

    private static CommandExit runInProcess(String... args) {
        try {
            String[] typed = TypedText.arguments(args);
            var environment = CommandEnvironment.ofProcess();
            Startup.prepare(environment.isDebugging(), typed);
            // Ctrl-C exits the JVM with code 130; flush the buffered output first.
            Runtime.getRuntime().addShutdownHook(new Thread(environment.out()::flush, "statehousectl-flush"));
            return run(environment, typed);
        } catch (IllegalArgumentException e) {
            System.err.println("✗ " + e.getMessage());
            return CommandExit.ERROR;
        }
    }

    static CommandExit run(CommandEnvironment environment, String... args) {
        try (var session = new CommandContext(environment)) {
            int code = commandLine(session, environment, args).execute(args);
            session.output().flush();
            IOException unwritten = environment.out().failure();
            // A closed pipe, as with "| head", is not an error.
            if (unwritten == null || environment.out().isReaderGone()) {
                return CommandExit.of(code);
            }
            String done = code == CommandExit.OK.number() ? "; the command itself succeeded" : "";
            session.output().failure("cannot write to stdout: " + unwritten.getMessage() + done);
            return CommandExit.ERROR;
        }
    }

    private static CommandLine commandLine(CommandContext session, CommandEnvironment environment, String[] args) {
        var line = Commands.selectedBy(session, args);
        line.setOut(new PrintWriter(environment.out(), true, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(environment.err(), true, StandardCharsets.UTF_8));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(ansi(environment)));
        line.setHelpFactory(CommandHelp::of);
        // In "put ada plan @plan.json" the file is a value, not more arguments.
        line.setExpandAtFiles(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.registerConverter(boolean.class, Statehousectl::truth);
        line.registerConverter(long.class, OptionValues::count);
        line.registerConverter(Long.class, OptionValues::count);
        line.registerConverter(int.class, OptionValues::smallCount);
        line.registerConverter(Path.class, InputText::path);
        line.setExecutionStrategy(parsed -> {
            for (CommandLine each : parsed.asCommandLineList()) {
                if (each.getCommandSpec().userObject() instanceof CliCommand command) {
                    command.session = session;
                }
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        line.setParameterExceptionHandler((e, _) -> explain(session, e));
        line.setExecutionExceptionHandler((e, failed, _) -> {
            if (e instanceof UnwrittenException) {
                return environment.out().isReaderGone() ? CommandExit.OK.number() : CommandExit.ERROR.number();
            }
            if (session.wantsStackTraces()) {
                e.printStackTrace(environment.err());
            }
            session.output().failure(ErrorText.of(e, session, repetitionOf(failed.getCommandSpec())));
            return CommandExit.ERROR.number();
        });
        return line;
    }

    private static ErrorText.Repetition repetitionOf(CommandSpec command) {
        if (command.userObject() instanceof CommitCommand) {
            return ErrorText.Repetition.WITH_FIELD;
        }
        return command.optionsMap().containsKey("--txn-id")
                ? ErrorText.Repetition.WITH_OPTION
                : ErrorText.Repetition.ONCE_RESOLVED;
    }

    private static Ansi ansi(CommandEnvironment environment) {
        return environment.environment().containsKey("NO_COLOR") ? Ansi.OFF : Ansi.AUTO;
    }

    private static boolean truth(String text) {
        return YesOrNo.of(text)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is neither true nor false"));
    }

    private static int explain(CommandContext session, ParameterException e) {
        String command = e.getCommandLine().getCommandSpec().qualifiedName();
        session.output().failure(mistake(e) + "; see " + command + " --help");
        return CommandExit.ERROR.number();
    }

    private static String mistake(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return String.valueOf(e.getMessage());
        }
        var spec = e.getCommandLine().getCommandSpec();
        String word = unmatched.getUnmatched().get(0);
        // Editors replace "--" with an en or em dash.
        String option = word.replaceFirst("^[\u2013\u2014]-?", "--");
        if (option.startsWith("-")) {
            return "unknown option " + word
                    + meant(option.replaceAll("=.*", ""), spec.optionsMap().keySet());
        }
        if (spec.subcommands().isEmpty()) {
            return String.valueOf(e.getMessage());
        }
        // The root holds only the commands that the arguments name, so take suggestions from the full list.
        boolean isRoot = spec.parent() == null;
        return "unknown command " + word
                + meant(word, isRoot ? Commands.names() : spec.subcommands().keySet());
    }

    private static String meant(String word, Collection<String> known) {
        String nearest = Spelling.nearest(word, known.stream());
        return Spelling.distance(word, nearest) <= TYPO_DISTANCE_MAX ? "; did you mean " + nearest + "?" : "";
    }
}
