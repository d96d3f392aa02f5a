package io.statehouse.cluster.bench.peer;

import io.statehouse.cluster.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A program of a system under comparison.
 *
 * @param name the executable
 * @param debianPackage the package that provides it
 */
public record Program(String name, String debianPackage) {
    private static final Duration INSTALL_MAX = Duration.ofMinutes(10);

    /** Returns its path, or null if it is not installed. */
    public @Nullable Path find() {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    /** Returns the path of a program that is known to be installed. */
    Path require() {
        Path found = find();
        if (found == null) {
            throw new IllegalStateException(name + " is missing: apt-get install " + debianPackage);
        }
        return found;
    }

    /** Returns the programs of these systems that are not installed. */
    public static List<Program> missing(List<PeerKind> kinds) {
        return kinds.stream()
                .flatMap(kind -> kind.programs().stream())
                .filter(program -> program.find() == null)
                .toList();
    }

    /** Installs the programs' packages with {@code apt-get}. */
    public static void install(List<Program> programs) {
        List<String> packages =
                programs.stream().map(Program::debianPackage).distinct().toList();
        Shell.run("apt-get", "update");
        List<String> command = new ArrayList<>(List.of(
                "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "--yes", "--no-install-recommends"));
        command.addAll(packages);
        Shell.run(new ProcessBuilder(command), INSTALL_MAX);
    }
}
