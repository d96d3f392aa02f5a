package io.statehouse.cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import io.statehouse.cluster.chaos.cases.Registry;
import io.statehouse.cluster.mutant.Mutation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that each guarantee in {@code promises.md} names test classes, chaos cases and mutants that exist. */
class PromisesTest {
    private static final Pattern CLASS_OR_CASE = Pattern.compile("`(\\w+(?:Test|Case))`|\\b(F\\d\\d)\\b");
    private static final Pattern MUTANT = Pattern.compile("\\bM\\d+\\b");
    private static final String HEADER = "| guarantee |";

    private final Path root = ProjectRoot.find();

    @Test
    void everyGuaranteeNamesExistingTests() throws IOException {
        List<String> classes = SourceFile.allUnder(root).stream()
                .filter(SourceFile::isTest)
                .map(file -> file.path().replaceAll(".*/|\\.java$", ""))
                .toList();
        List<String> guarantees = guarantees();

        assertThat(guarantees).isNotEmpty();
        for (String guarantee : guarantees) {
            var names = CLASS_OR_CASE.matcher(guarantee).results().toList();
            assertThat(names).as(guarantee).isNotEmpty().allSatisfy(name -> {
                if (name.group(1) == null) {
                    assertThat(Registry.of(name.group(2))).isNotNull();
                } else {
                    assertThat(name.group(1)).matches(classes::contains, "an existing test class");
                }
            });
        }
    }

    @Test
    void everyMutantIsPairedWithATestOfItsGuarantee() throws IOException {
        assertThat(guarantees()).anyMatch(MUTANT.asPredicate());
        for (String guarantee : guarantees()) {
            MUTANT.matcher(guarantee).results().forEach(mutant -> {
                String test = Mutation.of(mutant.group()).trap().testClass().replaceAll(".*\\.", "");
                assertThat(guarantee).as(mutant.group()).contains("`" + test + "`");
            });
        }
    }

    private List<String> guarantees() throws IOException {
        return Files.readAllLines(root.resolve("cluster-tests/src/test/resources/promises.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith(HEADER))
                .toList();
    }
}
