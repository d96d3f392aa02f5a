package io.statehouse.cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between pages lead to a file and a heading that exist, and so do the pages that sources name. */
class LinksTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w./-]+\\.md\\b");
    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** What was built or fetched. */
    private static final Set<String> FOREIGN =
            Set.of(".git", "target", "node_modules", "dist", ".venv", ".statehouse", "released");

    private static final Set<String> SOURCES =
            Set.of("java", "proto", "py", "ts", "js", "yml", "yaml", "xml", "service", "sh", "properties");

    private final Path root = ProjectRoot.find();

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        requireLinks(root);
    }

    @Test
    void theManualCanBeReadWithoutTheSources(@TempDir Path archive) throws Exception {
        Process copying = new ProcessBuilder("bash", "-c", ". scripts/lib.sh; copy_manual \"$0\"", archive.toString())
                .directory(root.toFile())
                .inheritIO()
                .start();

        assertThat(copying.waitFor()).isZero();
        requireLinks(archive);
        assertThat(Files.readString(archive.resolve("docs/getting-started.md")))
                .contains("./bin/quickstart")
                .doesNotContain("./scripts/quickstart");
        assertThat(Files.readString(archive.resolve("docs/clients.md"))).contains("\njava @lib/client.args ");
        assertThat(Files.readString(archive.resolve("docs/security.md"))).doesNotContain("/scripts");
    }

    private static void requireLinks(Path folder) throws IOException {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : files(folder)) {
            if (page.toString().endsWith(".md")) {
                String text = FENCED.matcher(Files.readString(page)).replaceAll("");
                for (var link : LINK.matcher(text).results().toList()) {
                    links++;
                    if (!leadsSomewhere(page, link.group(1))) {
                        broken.add(folder.relativize(page) + " -> " + link.group(1));
                    }
                }
            }
        }

        assertThat(broken).isEmpty();
        assertThat(links).isGreaterThan(100);
    }

    @Test
    void everyPageThatASourceNamesExists() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path source : files(root)) {
            String name = String.valueOf(source.getFileName());
            if (SOURCES.contains(name.substring(name.lastIndexOf('.') + 1))
                    || source.startsWith(root.resolve("scripts"))) {
                PAGE.matcher(Files.readString(source))
                        .results()
                        .filter(page -> Files.notExists(root.resolve(page.group())))
                        .forEach(page -> broken.add(root.relativize(source) + " -> " + page.group()));
            }
        }

        assertThat(broken).isEmpty();
    }

    /** PyPI and npm show a README without the files around it, so it names the manual's pages instead of linking them. */
    @Test
    void packageReadmesWorkOnARegistry() throws IOException {
        List<Path> readmes = files(root).stream()
                .filter(file -> file.endsWith("pyproject.toml") || file.endsWith("package.json"))
                .map(manifest -> manifest.resolveSibling("README.md"))
                .filter(readme -> !readme.startsWith(root.resolve("examples")) && Files.exists(readme))
                .toList();

        assertThat(readmes)
                .contains(root.resolve("clients/python/README.md"), root.resolve("packaging/npm/README.md"))
                .allSatisfy(readme -> {
                    String text = Files.readString(readme);
                    assertThat(LINK.matcher(text).results().map(link -> link.group(1)))
                            .as("the links of %s", readme)
                            .allMatch(link -> link.startsWith("https://"));
                    assertThat(PAGE.matcher(text).results().map(page -> root.resolve(page.group())))
                            .as("the pages that %s names", readme)
                            .allMatch(Files::exists);
                });
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        if (link.contains("://") || link.startsWith("mailto:")) {
            return true;
        }
        int hash = link.indexOf('#');
        String path = hash < 0 ? link : link.substring(0, hash);
        Path there = path.isEmpty() ? page : page.resolveSibling(path).normalize();
        return Files.exists(there)
                && (hash < 0 || anchors(Files.readString(there)).contains(link.substring(hash + 1)));
    }

    /** As the common renderers make them. */
    private static Set<String> anchors(String text) {
        Set<String> anchors = new HashSet<>();
        HEADING.matcher(FENCED.matcher(text).replaceAll("")).results().forEach(heading -> {
            String words = heading.group(1).replaceAll("]\\([^)]*\\)", "").toLowerCase(Locale.ROOT);
            anchors.add(words.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'));
        });
        return anchors;
    }

    private static List<Path> files(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        var _ = Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return FOREIGN.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
