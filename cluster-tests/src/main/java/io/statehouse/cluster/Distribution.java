package io.statehouse.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The programs as a user runs them: the scripts, and the jars that Maven packaged last, in a directory of the tests' own
 * so that a cluster somebody runs from the same clone is never disturbed.
 */
public final class Distribution {
    private static final Duration ASSEMBLE_MAX = Duration.ofMinutes(5);
    private static final Duration BUILD_MAX = Duration.ofMinutes(20);

    /** Nothing is packaged while tests run. */
    private static @Nullable Distribution assembled;

    private final Path root;
    private final Path jars;

    private Distribution(Path root, Path jars) {
        this.root = root;
        this.jars = jars;
    }

    /** Collects what was packaged last, once in the life of a JVM. */
    public static synchronized Distribution assemble() {
        Distribution known = assembled;
        if (known == null) {
            var root = ProjectRoot.find();
            known = new Distribution(root, root.resolve("cluster-tests/target/dist"));
            known.collect();
            assembled = known;
        }
        return known;
    }

    /** Returns the programs of the last release, which are built from the Git history on first use. */
    public static Distribution lastRelease() {
        var build = new ProcessBuilder(
                ProjectRoot.find().resolve("scripts/build-release").toString());
        Path release = Path.of(Shell.run(build, BUILD_MAX).lines().toList().getLast());
        return new Distribution(release, release.resolve("dist"));
    }

    private void collect() {
        // The archives pay where many nodes are started, as in a run of all tests.
        var builder = Boolean.getBoolean("statehouse.warm")
                ? command("build", "--assemble", "--warm")
                : command("build", "--assemble");
        Shell.run(builder, ASSEMBLE_MAX);
    }

    /** The directory of the jars, for a program that has them on its class path. */
    public Path jars() {
        return jars.resolve("lib");
    }

    /** A script of {@code scripts/}. */
    public Path script(String name) {
        return root.resolve("scripts").resolve(name);
    }

    /** A process that will run a script on these jars. The caller says where its output goes. */
    public ProcessBuilder command(String name, String... arguments) {
        var builder = new ProcessBuilder();
        builder.command().add(script(name).toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("STATEHOUSE_DIST", jars.toString());
        builder.environment().remove("STATEHOUSE_ADDR");
        return builder;
    }
}
