package io.statehouse.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java of the manual compiles. Blocks with an id are run by other tests. */
class DocumentedJavaTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
    private static final int BLOCKS_MIN = 3;

    /** What the reader's editor adds, and the client that every page speaks of. */
    private static final String IMPORTS = """
        import static org.junit.jupiter.api.Assertions.assertEquals;
        import io.statehouse.client.*;
        import io.statehouse.junit.StatehouseExtension;
        import io.statehouse.junit.StatehouseTest;
        import io.statehouse.node.EmbeddedStatehouse;
        import java.time.Duration;
        import java.util.*;
        import org.junit.jupiter.api.Test;
        """;

    @Test
    void everyBlockCompiles(@TempDir Path directory) throws IOException {
        List<String> sources = new ArrayList<>();
        try (var pages = Files.list(Path.of("../../docs"))) {
            for (Path page : pages.filter(DocumentedJavaTest::isChecked).toList()) {
                for (var block : BLOCK.matcher(Files.readString(page)).results().toList()) {
                    Path source = Files.createDirectory(directory.resolve("block" + sources.size()))
                            .resolve("Block.java");
                    sources.add(Files.writeString(source, complete(sources.size(), block.group(1)))
                            .toString());
                }
            }
        }

        assertThat(sources).hasSizeGreaterThanOrEqualTo(BLOCKS_MIN);
        assertThat(complaints(directory, sources)).isEmpty();
    }

    /** The recipes need LangChain4j, whose adapter has {@code GuardRecipeTest} for them. */
    private static boolean isChecked(Path file) {
        return file.toString().endsWith(".md") && !file.endsWith("recipes.md");
    }

    private static String complete(int number, String code) {
        String head = "package block" + number + ";\n" + IMPORTS;
        return code.contains("class ")
                ? head + code
                : head
                        + "class Block { StatehouseClient client, db; AgentClient agents; void run() throws Exception {\n"
                        + code + "}}\n";
    }

    private static String complaints(Path directory, List<String> sources) {
        var out = new StringWriter();
        var options =
                List.of("-d", directory.toString(), "-proc:none", "-classpath", System.getProperty("java.class.path"));
        var compiler = ToolProvider.getSystemJavaCompiler();
        var files =
                compiler.getStandardFileManager(null, null, null).getJavaFileObjects(sources.toArray(String[]::new));
        boolean isCompiled =
                compiler.getTask(out, null, null, options, null, files).call();
        return isCompiled ? "" : out.toString();
    }
}
