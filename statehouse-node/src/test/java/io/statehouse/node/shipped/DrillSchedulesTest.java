package io.statehouse.node.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.config.ArchiveCommand;
import io.statehouse.node.config.ArchiveLocation;
import io.statehouse.node.config.Flags;
import io.statehouse.node.config.OfflineCommand;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The systemd unit and the CronJob run a valid drill in a directory that they can write. */
class DrillSchedulesTest {
    @Test
    void theSystemdUnitDrillsInItsStateDirectory() {
        Map<String, String> unit = assignments("systemd/statehouse-drill.service");
        List<String> command = List.of(unit.getOrDefault("ExecStart", "").split(" "));

        assertThat(scratchOf(command.subList(1, command.size()), assignments("systemd/drill.env")))
                .isEqualTo(Path.of("/var/lib", unit.get("StateDirectory")));
    }

    @Test
    void theCronJobDrillsInItsScratchVolume() {
        Yaml container = Yaml.read(Shipped.FILES.resolve("kubernetes/drill.yaml"))
                .getFirst()
                .at("spec", "jobTemplate", "spec", "template", "spec", "containers")
                .named("drill");
        Map<String, String> environment = new HashMap<>();
        for (Yaml variable : container.at("env").items()) {
            environment.put(variable.at("name").text(), variable.at("value").text());
        }
        List<String> arguments =
                container.at("args").items().stream().map(Yaml::text).toList();

        assertThat(scratchOf(arguments, environment))
                .hasToString(container
                        .at("volumeMounts")
                        .named("scratch")
                        .at("mountPath")
                        .text());
    }

    /** Expands variables and parses the command line, without running it. */
    private static Path scratchOf(List<String> arguments, Map<String, String> environment) {
        String[] expanded = arguments.stream()
                .map(word -> word.startsWith("$") ? environment.get(word.substring(2, word.length() - 1)) : word)
                .toArray(String[]::new);
        var action = (Flags.Action.Offline) new Flags("test").parse(expanded, environment);
        var command = (OfflineCommand.OnArchive) action.action();
        assertThat(command.access().location())
                .isEqualTo(new ArchiveLocation.Bucket("acme", "prod/", null, "eu-west-1"));
        return ((ArchiveCommand.Drill) command.command()).scratch();
    }

    private static Map<String, String> assignments(String file) {
        Map<String, String> values = new HashMap<>();
        Shipped.read(Shipped.FILES.resolve(file))
                .lines()
                .filter(line -> line.contains("=") && !line.startsWith("#"))
                .map(line -> line.split("=", 2))
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }
}
