package io.statehouse.cluster.bench;

import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.Program;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** A benchmark that compares Statehouse with other systems. */
abstract class PeerBenchmark extends Benchmark {
    @Option(names = "--node-flags", paramLabel = "FLAGS", description = "For the JVM of each node. Default: -Xmx1g.")
    String nodeFlags = "-Xmx1g";

    @Option(names = "--install", description = "Installs what is missing with apt-get first.")
    boolean isInstalling;

    abstract List<PeerKind> kinds();

    @Override
    boolean isReady() {
        if (isInstalling && !Program.missing(kinds()).isEmpty()) {
            Program.install(Program.missing(kinds()));
        }
        List<Program> missing = Program.missing(kinds());
        if (!missing.isEmpty()) {
            progress(complaint(missing));
        }
        return missing.isEmpty();
    }

    static String complaint(List<Program> missing) {
        return "bench: not installed: "
                + missing.stream().map(Program::name).collect(Collectors.joining(", "))
                + "; --install does: apt-get install "
                + missing.stream().map(Program::debianPackage).distinct().collect(Collectors.joining(" "))
                + "; or leave systems out with --systems";
    }
}
