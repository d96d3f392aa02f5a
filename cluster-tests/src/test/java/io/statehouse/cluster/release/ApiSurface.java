package io.statehouse.cluster.release;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedSet;

/**
 * A part of the public API, listed as one fact per line. The facts are chosen so that a compatible change only adds lines.
 */
enum ApiSurface {
    JAVA,
    PROTO,
    CLI,
    SETTINGS,
    METRICS;

    /**
     * Records the baselines of the release on the class path.
     *
     * @param arguments the root of the release's sources, and the directory to write to
     */
    public static void main(String[] arguments) throws Exception {
        for (ApiSurface surface : values()) {
            Files.write(Path.of(arguments[1], surface.fileName()), surface.facts(Path.of(arguments[0])));
        }
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT) + ".txt";
    }

    /** Lists the API of the build on the class path, whose sources are under {@code root}. */
    SortedSet<String> facts(Path root) throws Exception {
        return switch (this) {
            case JAVA -> JavaApi.facts(root);
            case PROTO -> ProtoApi.facts();
            case CLI -> CommandLineApi.commands();
            case SETTINGS -> CommandLineApi.settings();
            case METRICS -> MetricsApi.facts(root);
        };
    }
}
