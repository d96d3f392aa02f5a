package io.statehouse.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandExit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of file that a command reads, as Windows and editors save it. */
@Timeout(60)
class SavedFormsTest {
    private static final Map<String, Function<String, byte[]>> FORMS = Map.of(
            "mark", text -> ("\uFEFF" + text).getBytes(UTF_8),
            "utf16", text -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE),
            "crlf", text -> text.replace("\n", "\r\n").getBytes(UTF_8),
            "cr", text -> text.replace("\n", "\r").getBytes(UTF_8),
            "blank", text -> (text + "\n \n\n").getBytes(UTF_8),
            "nul", text -> (text + "\0\0\0\0").getBytes(UTF_8));

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"mark", "utf16", "crlf", "cr", "blank", "nul"})
    void everyFileOfACommandIsRead(String form) throws IOException {
        try (var server = SteppedClockNode.start()) {
            var shell = CommandShell.on(server.address());
            shell.run("put", "ada", "city", "{\"name\": \"Zürich 👍\"}");
            String dump = shell.run("dump", "ada").out();
            String export = shell.run("export").out();

            assertOk(shell.run("put", "a", "value", "@" + saved(form, "{\n\"name\": \"Zürich 👍\"}\n")));
            assertThat(shell.run("get", "a", "value").out()).contains("{\"name\":\"Zürich 👍\"}");
            String transaction = "{\"operations\":\n[{\"agent_id\":\"a\",\"key\":\"t\",\"value\":\"ü\"}]}\n";
            assertOk(shell.run("commit", "-f", saved(form, transaction)));
            assertThat(shell.run("get", "a", "t").out()).contains("\"ü\"");
            assertOk(shell.run("import", "copy", saved(form, dump)));
            assertThat(shell.run("get", "copy", "city").out()).contains("Zürich 👍");
            var imported = shell.run("import", saved(form, export));
            assertThat(imported.out()).as(imported.err()).contains("Imported 1 commit");
            assertThat(shell.run("keys", "a", "--token-file", saved(form, "sh1.ada.secret\n"))
                            .code())
                    .isEqualTo(CommandExit.OK);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "utf16", "crlf", "cr", "blank", "nul"})
    void standardInputIsReadAsFilesAre(String form) {
        try (var server = SteppedClockNode.start()) {
            var shell = CommandShell.on(server.address());

            assertOk(shell.runWith(bytes(form, "{\"a\":\n\"Zürich 👍\"}\n"), "put", "a", "in", "-"));
            assertThat(shell.run("get", "a", "in").out()).contains("{\"a\":\"Zürich 👍\"}");
            String transaction = "{\"operations\":\n[{\"agent_id\":\"a\",\"key\":\"t\",\"value\":\"ü\"}]}\n";
            assertOk(shell.runWith(bytes(form, transaction), "commit", "-f", "-"));
            assertThat(shell.run("get", "a", "t").out()).contains("\"ü\"");
        }
    }

    /** As after {@code import <(gunzip -c export.gz)}; it can be read once. */
    @Test
    void anExportIsImportedFromAPipe() throws Exception {
        try (var server = SteppedClockNode.start()) {
            var shell = CommandShell.on(server.address());
            shell.run("put", "ada", "city", "1");
            byte[] export = shell.run("export").out().getBytes(UTF_8);
            Path pipe = folder.resolve("pipe");
            assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                    .isZero();
            var writer = CompletableFuture.runAsync(() -> write(pipe, export));

            var imported = shell.run("import", pipe.toString());

            assertThat(imported.out()).as(imported.err()).contains("Imported 1 commit");
            assertThat(writer).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    private static void write(Path pipe, byte[] bytes) {
        try {
            Files.write(pipe, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aFileInACodePageIsRefusedByNameLineAndCause() throws IOException {
        Path file = Files.write(folder.resolve("plan.json"), "{\n\"name\": \"Zürich\"}".getBytes(ISO_8859_1));

        var run = new CommandShell(Map.of()).run("put", "a", "k", "@" + file);

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err())
                .startsWith("✗ " + file + " line 2 is not UTF-8 text")
                .contains("iconv");
    }

    @Test
    void aTokenFileThatHoldsNoTokenIsNamed() throws IOException {
        assertThat(new CommandShell(Map.of())
                        .run("keys", "a", "--token-file", saved("blank", ""))
                        .err())
                .contains("is empty");
        assertThat(new CommandShell(Map.of())
                        .run("keys", "a", "--token-file", saved("mark", "a b"))
                        .err())
                .contains("more than one word");
        assertThat(new CommandShell(Map.of("STATEHOUSE_TOKEN_FILE", folder + "/none"))
                        .run("keys", "a")
                        .err())
                .contains("there is no token file");
    }

    private String saved(String form, String text) throws IOException {
        Path file = Files.createTempFile(folder, form, ".txt");
        Files.write(file, bytes(form, text));
        return file.toString();
    }

    private static byte[] bytes(String form, String text) {
        return Objects.requireNonNull(FORMS.get(form)).apply(text);
    }

    private static void assertOk(CommandShell.Run run) {
        assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
    }
}
