package io.statehouse.node.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the manual's table of notifications from the comments of their types. */
class NotificationsPageTest {
    private static final String FILE = "statehouse-client/src/main/java/io/statehouse/cli/notify/NotificationType.java";

    @Test
    void notificationTypesAreCurrent() throws IOException {
        List<EnumConstant> types = EnumConstant.allIn(FILE);

        assertThat(Files.readAllLines(Shipped.ROOT.resolve(FILE)))
                .filteredOn(line -> line.matches(" +[A-Z_]+[,;]"))
                .as("every type has a comment")
                .hasSameSizeAs(types);
        GeneratedBlock.assertCurrent(
                "monitoring.md",
                "NotificationType.java",
                "| `type` | when | `data` |\n|---|---|---|\n"
                        + types.stream().map(NotificationsPageTest::row).collect(Collectors.joining()));
    }

    private static String row(EnumConstant type) {
        String name = type.name().toLowerCase(Locale.ROOT).replaceFirst("_", ".");
        return "| `%s` | %s |\n".formatted(name, type.comment().replace(". Data: ", " | "));
    }
}
