package io.statehouse.node.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual has every limit that an error can name, those of the core with their numbers, and every feature level. */
class LimitsPageTest {
    private static final Pattern NAMED = Pattern.compile("\"([a-z][A-Za-z]+(?:Max|PerSecond))\"|\"(quota[A-Z]\\w+)\"");
    private static final List<String> MODULES =
            List.of("statehouse-statemachine", "statehouse-agent", "statehouse-raft", "statehouse-node");
    private static final long KIB = 1 << 10;

    private final List<String> page = Stream.of("docs/configuration.md", "docs/design/api.md")
            .flatMap(name -> Shipped.read(Shipped.ROOT.resolve(name)).lines())
            .toList();

    @Test
    void everyLimitThatAnErrorNamesIsOnThePage() throws IOException {
        var names = new TreeSet<String>();
        for (String module : MODULES) {
            try (var files = Files.walk(Shipped.ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    NAMED.matcher(Shipped.read(file))
                            .results()
                            .forEach(name -> names.add(name.group(1) == null ? name.group(2) : name.group(1)));
                }
            }
        }

        assertThat(names).hasSizeGreaterThan(50);
        assertThat(names).allSatisfy(name -> assertThat(page).anyMatch(line -> line.contains("`" + name + "`")));
    }

    @Test
    void theLimitsOfTheCoreHaveTheirNumbers() throws ReflectiveOperationException {
        Map<String, Long> limits = new HashMap<>(Map.of(
                "largeValueBytesMax",
                Limits.DEFAULT.largeValueBytesMax(),
                "largeTransactionBytesMax",
                Limits.DEFAULT.largeTransactionBytesMax(),
                "prefixDeletesMax",
                (long) Limits.DEFAULT.prefixDeletesMax(),
                "uploadedPartsMax",
                (long) Limits.DEFAULT.uploadedPartsMax(),
                "editWorkBytesMax",
                Limits.EDIT_WORK_BYTES_MAX,
                "entryEditWorkBytesMax",
                Limits.ENTRY_EDIT_WORK_BYTES_MAX,
                "timelinesMax",
                (long) Limits.TIMELINES_MAX,
                "tokensMax",
                (long) Limits.TOKENS_MAX));
        for (var component : Limits.class.getRecordComponents()) {
            if (component.getType() == int.class) {
                limits.put(
                        component.getName(), ((Integer) component.getAccessor().invoke(Limits.DEFAULT)).longValue());
            }
        }

        assertThat(limits)
                .hasSizeGreaterThan(15)
                .allSatisfy((name, most) -> assertThat(page)
                        .filteredOn(line -> line.contains("`" + name + "`"))
                        .as(name + " " + most)
                        .anyMatch(row -> forms(most).anyMatch(row::contains)));
    }

    @Test
    void everyFeatureLevelIsListed() {
        var levels = Shipped.read(Shipped.ROOT.resolve("docs/design/membership.md"));

        for (int level = FeatureLevel.FIRST + 1; level <= FeatureLevel.LATEST; level++) {
            assertThat(levels).contains("\n| " + level + " | ");
        }
    }

    /** As the page may write it. */
    private static Stream<String> forms(long most) {
        return Stream.of(String.format(Locale.ROOT, "%,d", most), most / KIB + " KiB", most / KIB / KIB + " MiB");
    }
}
