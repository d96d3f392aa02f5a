package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs of the README and the manual, compiled as they stand there, and run twice. */
class ReadmeTest {
    private static final Pattern PROGRAM = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern SNIPPET = Pattern.compile("(?s)\\{@snippet :\n(.*?) \\* }\n \\*/");
    private static final String QUICKSTART = "localhost:50051,localhost:50052,localhost:50053";

    @TempDir
    private Path directory;

    @Test
    void theProgramOfTheReadmeCountsUp() throws Exception {
        var shown = PROGRAM.matcher(Files.readString(ProjectRoot.find().resolve("README.md")));
        assertThat(shown.find()).isTrue();
        assertThat(shown.group(1)).contains(QUICKSTART);
        try (var node = TestNode.start()) {
            Path source = Files.writeString(
                    directory.resolve("Counter.java"), shown.group(1).replace(QUICKSTART, node.address()));

            // The node may log something in between.
            assertThat(printedByTwoRuns(source).lines()).containsSubsequence("1", "2");
        }
    }

    @Test
    void theAgentOfTheManualGoesOnInItsSession() throws Exception {
        try (var node = TestNode.start()) {
            Path source = Files.writeString(
                    directory.resolve("Research.java"), """
                    import io.statehouse.client.*;
                    import java.util.Map;

                    public class Research {
                        public static void main(String[] args) {
                            try (var db = StatehouseClient.connect("%s")) {
                                %s
                                System.out.println(state.version());
                            }
                        }
                    }
                    """.formatted(node.address(), snippetOf("Sessions")));

            assertThat(printedByTwoRuns(source).lines()).containsSubsequence("1", "2");
        }
    }

    @Test
    void everyExampleOfTheAgentGuideRuns() throws Exception {
        var examples = new StringBuilder();
        for (String type : List.of("Sessions", "Tools", "Leases", "Approvals", "Budgets")) {
            examples.append(snippetOf(type));
        }
        PROGRAM.matcher(Files.readString(ProjectRoot.find().resolve("docs/agents.md")))
                .results()
                .forEach(example -> examples.append(example.group(1)));
        try (var node = TestNode.start()) {
            Path source = Files.writeString(directory.resolve("Guide.java"), """
                    import io.statehouse.client.*;
                    import java.time.Duration;
                    import java.util.Map;

                    public class Guide {
                        public static void main(String[] args) {
                            try (var db = StatehouseClient.connect("%s")) {
                                var approver = db.agentLayer().approvals("buyer");
                                var item = Json.of(Map.of("item", "S-40", "pieces", 200));
                                var request = approver.request("order-7", "buy", item, "stock is low", Duration.ofHours(8));
                                if (request.status() == Approval.Status.PENDING) {
                                    approver.approve(request, "ada", "in the plan");
                                }
                                %s
                                System.out.println(receipt + " " + db.get("ada", "report").require() + " "
                                        + db.get("orders", "7").version());
                            }
                        }
                    }
                    """.formatted(node.address(), examples));

            // The second run does not use the approval again.
            assertThat(printedByTwoRuns(source).lines())
                    .containsSubsequence("\"sent\" \"done\" 1", "\"sent\" \"done\" 1");
        }
    }

    /** Returns the example in the Javadoc of a class of the client. */
    private static String snippetOf(String type) throws IOException {
        Path source =
                ProjectRoot.find().resolve("statehouse-client/src/main/java/io/statehouse/client/" + type + ".java");
        var snippet = SNIPPET.matcher(Files.readString(source));
        assertThat(snippet.find()).as(type).isTrue();
        return snippet.group(1).replaceAll("(?m)^ \\*", "");
    }

    /** In this JVM: one of its own would take most of the time. */
    private String printedByTwoRuns(Path source) throws Exception {
        String classPath = System.getProperty("java.class.path");
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, "-d", directory.toString(), source.toString());
        assertThat(status).as("the program compiles").isZero();

        var printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            String name = String.valueOf(source.getFileName()).replace(".java", "");
            var main = loader.loadClass(name).getMethod("main", String[].class);
            for (int run = 0; run < 2; run++) {
                var _ = main.invoke(null, (Object) new String[0]);
            }
        } finally {
            System.setOut(out);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
