package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks that shipped artifacts carry the project's license and list those of their dependencies. */
class LicensesTest {
    private static final Pattern LISTED_PREFIX = Pattern.compile("`([\\w-]+-)\\*`");

    private final Path root = ProjectRoot.find();

    @Test
    void everyBundledJarIsListedOrCarriesOurLicense() throws IOException {
        List<String> listed = LISTED_PREFIX
                .matcher(Files.readString(root.resolve("statehouse-node/src/dist/THIRD-PARTY.md")))
                .results()
                .map(prefix -> prefix.group(1))
                .toList();

        assertThat(children(Distribution.assemble().jars()))
                .filteredOn(file -> file.toString().endsWith(".jar"))
                .isNotEmpty()
                .allSatisfy(jar -> {
                    String name = String.valueOf(jar.getFileName());
                    if (name.startsWith("statehouse-")) {
                        try (var zip = new ZipFile(jar.toFile())) {
                            assertThat(zip.getEntry("META-INF/LICENSE")).isNotNull();
                            assertThat(zip.getEntry("META-INF/NOTICE")).isNotNull();
                        }
                    } else {
                        assertThat(listed).as("THIRD-PARTY.md lists " + name).anyMatch(name::startsWith);
                    }
                });
    }

    @Test
    void everyPythonAndNpmPackageIncludesLicenseAndNotice() throws IOException {
        var manifests = Stream.of(
                        children(root.resolve("clients")),
                        children(root.resolve("integrations")),
                        children(root.resolve("packaging")))
                .flatMap(List::stream)
                .flatMap(folder -> Stream.of(folder.resolve("pyproject.toml"), folder.resolve("package.json")))
                .filter(Files::exists);

        assertThat(manifests).isNotEmpty().allSatisfy(manifest -> {
            assertThat(manifest).content().contains("\"NOTICE\"");
            assertThat(manifest.resolveSibling("LICENSE")).hasSameTextualContentAs(root.resolve("LICENSE"));
            assertThat(root.resolve("NOTICE"))
                    .content()
                    .startsWith(Files.readString(manifest.resolveSibling("NOTICE")));
        });
    }

    private static List<Path> children(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
