package io.statehouse.cluster.release;

import io.statehouse.cli.Commands;
import io.statehouse.node.config.Flags;
import io.statehouse.node.config.Setting;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists the commands, flags and settings of both programs. Their models are not public, hence the reflection. */
final class CommandLineApi {
    private CommandLineApi() {}

    static SortedSet<String> commands() throws ReflectiveOperationException {
        SortedSet<String> facts = new TreeSet<>();
        add(facts, "statehousectl", statehousectl().getCommandSpec());
        add(facts, "statehoused", statehoused().getCommandSpec());
        return facts;
    }

    /** Lists every name of a setting, in files and in the environment. */
    static SortedSet<String> settings() throws ReflectiveOperationException {
        SortedSet<String> facts = new TreeSet<>();
        for (String names : List.of("allKeys", "allEnvs")) {
            ((Stream<?>) method(Setting.class, names).invoke(null)).forEach(name -> facts.add(name.toString()));
        }
        return facts;
    }

    private static CommandLine statehousectl() throws ReflectiveOperationException {
        Method all = method(Commands.class, "all");
        var newSession = all.getParameterTypes()[0].getDeclaredConstructors()[0];
        newSession.setAccessible(true);
        Object session = newSession.newInstance(new Object[newSession.getParameterCount()]);
        return (CommandLine) all.invoke(null, session);
    }

    private static CommandLine statehoused() throws ReflectiveOperationException {
        var field = Flags.class.getDeclaredField("commandLine");
        field.setAccessible(true);
        return (CommandLine) field.get(new Flags("any"));
    }

    private static Method method(Class<?> type, String name) {
        Method found = Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
        found.setAccessible(true);
        return found;
    }

    private static void add(SortedSet<String> facts, String path, CommandSpec command) {
        facts.add(path);
        for (OptionSpec option : command.options()) {
            if (!option.inherited()) {
                Arrays.stream(option.names()).forEach(name -> addOption(facts, path + " " + name, option));
            }
        }
        command.positionalParameters()
                .forEach(argument ->
                        facts.add(path + ": argument " + (argument.index().min() + 1)));
        command.subcommands().forEach((name, subcommand) -> add(facts, path + " " + name, subcommand.getCommandSpec()));
    }

    private static void addOption(SortedSet<String> facts, String name, OptionSpec option) {
        if (option.arity().min() == 0) {
            facts.add(name);
        }
        if (option.arity().max() > 0) {
            facts.add(name + " VALUE");
        }
        if (option.completionCandidates() != null) {
            option.completionCandidates().forEach(choice -> facts.add(name + " " + choice));
        }
    }
}
