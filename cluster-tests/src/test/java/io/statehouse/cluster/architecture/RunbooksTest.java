package io.statehouse.cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The manual shows no command that no test runs: every {@code console} block has an id, and some test asks for it by that id. */
class RunbooksTest {
    private static final String FENCE = "```";
    private static final String CONSOLE = FENCE + "console";

    /** Of commands that fetch packages or need an engine for containers; other tests install and start the same. */
    private static final String SHELL = FENCE + "sh";

    /** Where an operator copies commands from: each is run and compared. */
    private static final Set<String> STRICT = Set.of("operations.md", "security.md", "cli.md");

    private final Path root = ProjectRoot.find();

    @Test
    void everyBlockOfCommandsIsRunByATest() throws IOException {
        String tests = tests();
        Map<String, Set<String>> pages = new HashMap<>();
        for (Path page : pages()) {
            for (String line : Files.readAllLines(page)) {
                if (line.startsWith(CONSOLE)) {
                    assertThat(line).as(page.toString()).matches(CONSOLE + " [a-z-]+( varying)?");
                    pages.computeIfAbsent(line.split(" ", -1)[1], id -> new HashSet<>())
                            .add(page.toString());
                }
            }
        }

        assertThat(pages).isNotEmpty().allSatisfy((id, on) -> {
            assertThat(on).as(id).hasSize(1);
            assertThat(tests.contains('"' + id + '"'))
                    .as("a test asks for " + id)
                    .isTrue();
        });
    }

    @Test
    void noCommandOfAnOperatorIsLeftOut() throws IOException {
        for (Path page : pages()) {
            if (STRICT.contains(String.valueOf(page.getFileName()))) {
                assertThat(Files.readAllLines(page)).as(page.toString()).doesNotContain(SHELL);
            }
        }
    }

    private List<Path> pages() throws IOException {
        try (var pages = Files.list(root.resolve("docs"))) {
            return pages.filter(page -> page.toString().endsWith(".md")).toList();
        }
    }

    private String tests() throws IOException {
        var tests = new StringBuilder();
        for (String module : List.of("cluster-tests", "statehouse-client")) {
            try (var files = Files.walk(root.resolve(module).resolve("src/test/java"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    tests.append(Files.readString(file));
                }
            }
        }
        return tests.toString();
    }
}
