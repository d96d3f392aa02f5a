package io.statehouse.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs {@link ThreeNodesTest} from a single jar that is merged the way shading plugins do it. */
@Tag("cluster")
class ShadedJarTest {
    private static final String SERVICES = "META-INF/services/";

    @Test
    void aClusterRunsFromAShadedJar(@TempDir Path directory) throws Exception {
        Path jar = directory.resolve("shaded.jar");
        // Reversed, so that a class that relies on Maven's order would lose.
        List<String> classPath = List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        shade(classPath.reversed(), jar);

        Process tests = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        jar.toString(),
                        Launcher.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(tests.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(tests.waitFor()).as(output).isZero();
    }

    /** Keeps the first file of each name and concatenates service files. */
    private static void shade(List<String> classPath, Path jar) throws IOException {
        try (var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            Set<String> names = new HashSet<>();
            Map<String, ByteArrayOutputStream> services = new TreeMap<>();
            for (String entry : classPath) {
                Path path = Path.of(entry);
                if (Files.isRegularFile(path)) {
                    try (var content = FileSystems.newFileSystem(path)) {
                        add(content.getPath("/"), out, names, services);
                    }
                } else if (!entry.isEmpty() && Files.isDirectory(path)) {
                    add(path, out, names, services);
                }
            }
            for (var service : services.entrySet()) {
                out.putNextEntry(new ZipEntry(service.getKey()));
                service.getValue().writeTo(out);
            }
        }
    }

    private static void add(
            Path root, ZipOutputStream out, Set<String> names, Map<String, ByteArrayOutputStream> services)
            throws IOException {
        try (var files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString();
                if (name.startsWith(SERVICES)) {
                    var merged = services.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
                    Files.copy(file, merged);
                    merged.write('\n');
                } else if (!name.equals("META-INF/MANIFEST.MF") && names.add(name)) {
                    out.putNextEntry(new ZipEntry(name));
                    Files.copy(file, out);
                }
            }
        }
    }

    static final class Launcher {
        private Launcher() {}

        public static void main(String[] arguments) {
            var results = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(ThreeNodesTest.class))
                                    .build(),
                            results);
            var summary = results.getSummary();
            summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
            System.exit(summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0 ? 0 : 1);
        }
    }
}
