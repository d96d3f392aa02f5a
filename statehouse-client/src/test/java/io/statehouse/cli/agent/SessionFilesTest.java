package io.statehouse.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.Json;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionFilesTest {
    private final SteppedClockNode empty = SteppedClockNode.start();
    private final SteppedClockNode full = SteppedClockNode.start();

    @TempDir
    private Path directory;

    @BeforeEach
    void export() {
        assertThat(run(full, "session", "import", "src/test/resources/session").out())
                .contains("6 events");
        assertThat(run(full, "session", "export", directory.toString(), "research-7")
                        .out())
                .contains("6 events");
    }

    @AfterEach
    void close() {
        empty.close();
        full.close();
    }

    private static CommandShell.Run run(SteppedClockNode node, String... words) {
        return CommandShell.on(node.address()).run(words);
    }

    private Path events() {
        return directory.resolve("events/research-7.jsonl");
    }

    private Path session() {
        return directory.resolve("sessions/research-7.json");
    }

    @Test
    void whatWasExportedIsImportedAsItWas() throws IOException {
        Files.write(directory.resolve("sessions/._research-7.json"), new byte[] {0, 5, 22, 7, -1});

        assertThat(run(empty, "session", "import", directory.toString()).out())
                .as("what macOS has left beside it is no session")
                .isEqualTo("✓ Imported session research-7: 6 events\n");

        Path again = directory.resolve("again");
        run(empty, "session", "export", again.toString(), "--all");
        assertThat(again.resolve("events/research-7.jsonl")).hasSameBinaryContentAs(events());
        assertThat(Json.parse(Files.readString(again.resolve("sessions/research-7.json"))))
                .isEqualTo(Json.parse(Files.readString(session())));
        assertThat(Files.readString(session())).contains("2026-11-21T10:15:00Z", "\"team\":\"travel\"", "append");
        assertThat(Files.readString(directory.resolve("snapshots/research-7.json")))
                .startsWith("{\"session_id\":\"research-7\",\"version\":6,\"state\":{");
    }

    @Test
    void timesWithAnOffsetAreImportedAndRecognizedOnARepetition() throws IOException {
        for (Path file : List.of(events(), session())) {
            Files.writeString(file, Files.readString(file).replace("Z\"", "+00:00\""));
        }

        assertThat(run(empty, "session", "import", directory.toString()).out()).contains("6 events");
        assertThat(run(empty, "session", "import", directory.toString()).out()).contains("already present: 6");
    }

    @Test
    void pruneAndDeleteRemoveSessions() {
        assertThat(run(full, "sessions", "--to-time", "2020-01-01T00:00:00Z").out())
                .doesNotContain("research-7");
        assertThat(run(full, "session", "prune", "--older-than", "36500d").out())
                .doesNotContain("research-7");
        assertThat(run(full, "session", "delete", "research-7").out()).contains("Deleted session research-7");
        assertThat(run(full, "session", "delete", "research-7", "--purge").out())
                .contains("Purged session research-7");
        assertThat(run(full, "keys", "@events:research-7").out()).doesNotContain("totals");
    }

    /** The node lists no session that is deleted, so one that answers as in that moment stands for it. */
    @Test
    void aSessionThatIsDeletedMeanwhileIsNotExported() {
        try (var server = new ScriptedServer()
                .answer(AgentServiceGrpc.getQueryMethod(), request -> {
                    if (!request.getMethod().equals("events.session_ids")) {
                        throw ScriptedServer.error(
                                Status.Code.NOT_FOUND, ErrorCode.KEY_NOT_FOUND, "Not found", Map.of());
                    }
                    return AgentResponse.newBuilder()
                            .setResult(ByteString.copyFromUtf8("{\"ids\":[\"deleted\"],\"next\":null}"))
                            .build();
                })
                .start()) {
            var run = CommandShell.on(server.address())
                    .run("session", "export", directory.resolve("all").toString(), "--all");

            assertThat(run.err()).contains("Session deleted was deleted during the export");
        }
    }

    @Test
    void anImportThatBrokeOffGoesOn() throws IOException {
        String seventh = Files.readAllLines(events()).get(5).replace("\"sequence_number\":6", "\"sequence_number\":7");
        Files.writeString(events(), Files.readString(events()) + seventh + "\n");
        Files.writeString(session(), Files.readString(session()).replace("\"event_count\":6", "\"event_count\":7"));

        assertThat(run(full, "session", "import", directory.toString()).out())
                .isEqualTo("✓ Imported session research-7: 1 events (already present: 6)\n");
        assertThat(run(full, "session", "events", "research-7", "--from-seq", "7", "--json")
                        .out())
                .isEqualTo(seventh + "\n");
    }

    @Test
    void filesThatAreNotOneSessionAreRefusedBeforeAnythingIsSent() throws IOException {
        String whole = Files.readString(events());

        assertThat(refused(whole.replace("search first", "another thing"), full))
                .contains("its event 3 differs");
        assertThat(refused(whole.replace("\"sequence_number\":3", "\"sequence_number\":4"), empty))
                .contains("line 3 does not have the expected sequence_number 3");
        assertThat(refused(whole.substring(0, whole.lastIndexOf("{\"session_id\"")), empty))
                .contains("declares 6 events, but there are 5");
        assertThat(refused(whole.replace("research-7", "other"), empty))
                .contains("is not an event of session research-7");
        assertThat(refused("{\n", empty)).contains("not one JSON value");
        assertThat(run(empty, "agents", "--json").out()).contains("\"total\":0");
    }

    private String refused(String events, SteppedClockNode node) throws IOException {
        Files.writeString(events(), events);
        var run = run(node, "session", "import", directory.toString());
        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        return run.err();
    }

    @Test
    void noIdLeadsOutOfTheDirectory() {
        var files = SessionFiles.of(directory);

        assertThat(List.of("../../up", "..", "a/b", "with space", "*", "ä", "."))
                .allSatisfy(id ->
                        assertThat(files.events(id).normalize().getParent()).isEqualTo(directory.resolve("events")));
        assertThat(files.session("research-7.b_c").getFileName().toString()).isEqualTo("research-7.b_c.json");
    }
}
