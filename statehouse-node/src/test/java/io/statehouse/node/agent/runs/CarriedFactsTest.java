package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.proto.storage.v1.ErasureRow;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ExportErasuresRequest;
import io.statehouse.proto.v1.TakeArchiveBaseRequest;
import io.statehouse.statemachine.codec.ErasureCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore keeps the payments, cancellations, holds and erasures that its source knows of. */
@Tag("cluster")
class CarriedFactsTest extends RestoreFixture {
    @Test
    void completedRunThatWasDeliveredAgainAndCancelledStaysCancelled() {
        Attempt run = start("s", "r");
        run.release("completed");
        String point = sync();
        call("runs.cancel", resume(run).ref());

        restoreArchive("--to-commit-ts", point);

        assertThat(verdict(new Attempt("s", "r").acquire("resume", "'is_named':true")))
                .isEqualTo("cancelled");
    }

    @Test
    void restoreKeepsRefusedKeysAndChangedIdempotencyKeys() {
        start("before", "r").release("completed");
        String point = sync();
        Attempt refused = start("refused", "r");
        decide(refused.begin("t1", APPROVAL, key("1", "1")).text("id"), "refused");
        String charge = key("2", "2") + ",'idempotency_key':'first'," + RECONCILES;
        Attempt lost = start("lost", "r");
        lost.finish("t1", lost.begin("t1", charge), "failed", "'is_safe_error':true");
        DocumentBuilder second = lost.begin("t2", charge);
        lost.finish("t2", second, "unknown");

        restoreArchive("--to-commit-ts", point);
        releaseNewRuns();

        assertThat(start("small", "r")
                        .begin("t1", key("1", "1"), "'is_strict':true")
                        .text("kind"))
                .isEqualTo("approval");
        DocumentBuilder asked = start("again", "r").begin("t1", charge);
        assertThat(verdict(asked)).isEqualTo("reconcile");
        assertThat(asked.text("idempotency_key"))
                .isEqualTo(second.text("idempotency_key"))
                .isNotEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "newer base", "backup", "standby"})
    void restoreToAnEarlierPointKeepsPaymentsCancellationsAndHolds(String source) throws InterruptedException {
        Attempt paid = approved("paid", key("1", "1"));
        Attempt cancelled = approved("cancelled", key("2", "2"));
        Attempt failed = start("failed", "r");
        failed.release("failed");
        hold("tool:lifted");
        String point = sync();
        resume(paid).execute("t1", "succeeded", APPROVAL, key("1", "1"));
        call("runs.cancel", cancelled.ref("'reason':'fraud'"));
        call("runs.cancel", failed.ref());
        if (source.equals("newer base")) {
            var _ = ClusterServiceGrpc.newBlockingStub(admin())
                    .takeArchiveBase(TakeArchiveBaseRequest.getDefaultInstance());
        }
        start("later", "r", user("ada")).execute("t1", "succeeded", key("secret", "secret"));
        start("in-flight", "r").begin("t1", key("4", "4"));
        hold("tool:mail");
        lift("tool:lifted");

        switch (source) {
            case "backup" -> restoreBackup("--to-commit-ts", point);
            case "standby" -> {
                follow();
                restoreArchive("--promote", "--to-commit-ts", point);
            }
            default -> restoreArchive("--to-commit-ts", point);
        }

        assertThat(printed)
                .contains("The restore point is commit_ts " + point + ";", "3 tool records, 2 cancellations, 1 hold");
        assertThat(isHoldingNewRuns()).isTrue();
        releaseNewRuns();
        assertThat(approval(paid.idOf("t1")).text("status")).isEqualTo("used");
        assertThat(waiting()).containsExactly("paid");
        assertThat(resume(paid).begin("t1", APPROVAL, key("1", "1")).text("output"))
                .isEqualTo("paid");
        assertThat(call("runs.get", cancelled.ref()).object("cancellation").text("reason"))
                .isEqualTo("fraud");
        assertThat(failed.status()).isEqualTo("cancelled");
        assertThat(withdrawal(cancelled.idOf("t1"))).contains("cancelled");
        assertThat(verdict(new Attempt("cancelled", "other").acquire("continue")))
                .isEqualTo("cancelled");
        assertThat(texts(items(call("runs.find", "{'status':'cancelled'}"), "runs"), "session_id"))
                .containsExactlyInAnyOrder("cancelled", "failed");
        assertThat(texts(items(call("holds.list", "{}"), "holds"), "scope"))
                .containsExactly("tool:lifted", "tool:mail");
        // No erasure could find this record, because the restored state lacks its session.
        assertThat(start("again", "r", user("ada"))
                        .begin("t1", key("secret", "secret"))
                        .text("output"))
                .contains("Already executed", "lost in a restore");
        DocumentBuilder carried = call("tools.get", "{'key':'pay/secret'}");
        assertThat(carried.toText()).contains("@carried:").doesNotContain("secret", "later", "erased");
        assertThat(call("tools.get", "{'key':'" + carried.text("key") + "'}").toText())
                .isEqualTo(carried.toText());
        assertThat(start("twice", "r").begin("t1", key("4", "4")).text("kind")).isEqualTo("outcome_unknown");
        assertIntact();

        erase("SESSION", "paid");
        assertThat(call("tools.get", "{'key':'pay/1'}").text("error")).contains("erased");
    }

    @Test
    void messageRedeliveredAfterTheReleaseReconcilesTheKeylessCallsOfItsLostRun() {
        start("earlier", "r").release("completed");
        String point = sync();
        Attempt lost = start("s", "lost");
        // Equal calls of one response are separate calls.
        lost.execute("t1", "succeeded", "'plan':'equal'");
        lost.execute("t2", "succeeded", "'plan':'equal'");
        lost.execute("t3", "failed", amount(6));

        restoreArchive("--to-commit-ts", point);

        releaseNewRuns();
        start("other", "r").execute("t1", "succeeded");
        Attempt again = start("s", "again");
        again.execute("t4", "succeeded", amount(6));
        for (String step : List.of("t5", "t6")) {
            DocumentBuilder question = again.begin(step, AT_ONCE, "'plan':'equal'");
            assertThat(verdict(question)).isEqualTo("reconcile");
            assertThat(verdict(again.begin(step, AT_ONCE, "'plan':'equal'", finding(question, "succeeded"))))
                    .isEqualTo("reuse");
        }
        again.execute("t7", "succeeded", "'plan':'equal'");
        assertIntact();
    }

    @Test
    void redeliveredMessageOfALostRunStaysCancelled() {
        start("earlier", "r").release("completed");
        String point = sync();
        for (String session : List.of("named", "unnamed", "forced")) {
            call("runs.cancel", pausedForApproval(session, "lost").ref("'reason':'fraud'"));
        }

        restoreArchive("--to-commit-ts", point);

        assertThat(printed).contains("3 cancellations");
        releaseNewRuns();
        String input = "'input':'lost'";
        Attempt other = new Attempt("named", "other");
        assertThat(verdict(other.acquire("new", input, "'is_named':true"))).isEqualTo("started");
        other.release("completed");
        Attempt named = new Attempt("named", "lost");
        assertThat(attempt("events.record", named.starting())).contains("run_exists");
        for (int delivery = 0; delivery < 2; delivery++) {
            DocumentBuilder answer = named.acquire("new", input, "'is_named':true");
            assertThat(verdict(answer)).isEqualTo("cancelled");
            assertThat(answer.object("run").object("cancellation").text("reason"))
                    .contains("restored");
        }

        start("unnamed", "different").release("completed");
        Attempt unnamed = new Attempt("unnamed", "generated");
        assertThat(attempt("events.record", unnamed.starting(input))).contains("run_exists");
        assertThat(verdict(unnamed.acquire("new", input))).isEqualTo("cancelled");
        start("unnamed", "sent-again", input).execute("t1", "succeeded");

        assertThat(start("forced", "lost", "'force':true").status()).isEqualTo("cancelled");
        assertThat(texts(items(call("runs.find", "{'status':'cancelled'}"), "runs"), "session_id"))
                .containsExactlyInAnyOrder("named", "unnamed", "forced");
        assertIntact();
    }

    @Test
    void carriedCancellationRecordsTheEventOfTheOriginal() {
        Attempt run = approved("s");
        String point = sync();
        call("runs.cancel", run.ref());
        String original = payloads("s", "approval_decided").getLast().toText();

        restoreArchive("--to-commit-ts", point);

        assertThat(original).contains("withdrawn");
        assertThat(payloads("s", "approval_decided"))
                .map(DocumentBuilder::toText)
                .containsExactly(original);
        assertIntact();
    }

    @Test
    void foundersCarryTheSameFactsWhileTheArchiveGrows() {
        Attempt run = start("s", "r");
        String point = sync();
        run.execute("t1", "succeeded", key("1", "1"));
        sync();
        String first = restoreInto(path("first"), path("archive"), "--to-commit-ts", point);
        run.execute("t2", "succeeded", key("2", "2"));
        sync();

        String second = restoreInto(path("second"), path("archive"), "--point", point(first));

        assertThat(result(second)).contains("1 tool record,").isEqualTo(result(first));
    }

    private static String point(String printed) {
        return printed.replaceFirst("(?s).*--point ([^,]+),.*", "$1");
    }

    private static String result(String printed) {
        return printed.substring(printed.indexOf(" up to commit_ts ", printed.indexOf("Restored n1")));
    }

    @Test
    void damageAfterThePointOnlyLimitsWhatIsCarried() {
        Attempt run = start("s", "r");
        String point = sync();
        run.execute("t1", "succeeded", key("1", "1"));
        sync();
        run.execute("t2", "succeeded", key("2", "2"));
        sync();

        String archive = path("archive");
        restore(() -> damageNewestLog(archive), "--to-commit-ts", point);

        assertThat(printed).contains("Warning: nothing after commit_ts");
        assertThat(call("tools.get", "{'key':'pay/1'}").text("status")).isEqualTo("succeeded");
        assertThat(result(restoreInto(path("second"), archive, "--point", point(printed))))
                .isEqualTo(result(printed));
    }

    private static String damageNewestLog(String archive) {
        try (Stream<Path> files = Files.walk(Path.of(archive))) {
            Files.writeString(
                    files.filter(file ->
                                    Files.isRegularFile(file) && file.toString().contains("/log/"))
                            .max(Path::compareTo)
                            .orElseThrow(),
                    "damaged");
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"older backup", "rewound backup", "archive", "archive before the payment", "restored twice"})
    void erasedKeyStaysUsed(String source) throws IOException {
        Attempt run = start("s", "r", user("ada"));
        String unpaid = sync();
        run.execute("t1", "succeeded", key("secret", "secret"));
        run.release("completed");
        String paid = sync();
        String older = source.equals("older backup") || source.equals("restored twice") ? backup() : "";
        erase("SESSION", "s");

        switch (source) {
            case "rewound backup" -> restoreBackup("--to-commit-ts", paid);
            case "archive" -> restoreArchive("--to-commit-ts", paid);
            case "archive before the payment" -> restoreArchive("--to-commit-ts", unpaid);
            default -> restore(() -> older, "--erasures", exportErasures());
        }
        if (source.equals("restored twice")) {
            restoreBackup("--to-commit-ts", paid);
        }

        assertThat(verdict(start("again", "r", user("ada")).begin("t1", key("secret", "secret"))))
                .isEqualTo("reuse");
        assertThat(call("tools.get", "{'key':'pay/secret'}").toText())
                .contains("erased")
                .doesNotContain("secret", "paid");
        assertIntact();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "archive"})
    void restoreThatCouldReturnErasedDataIsRefusedUnlessAccepted(String source) throws IOException {
        start("s", "r").release("completed");
        sync();
        String older = source.equals("backup") ? backup() : path("archive");
        erase("SESSION", "s");
        // The horizon takes days, which this node's clock cannot skip.
        ErasureRow late = ErasureRow.parseFrom(receipts().getFirst()).toBuilder()
                .setNumber(2)
                .setId("late")
                .setHorizonRemovals(1)
                .build();
        String list = export(List.of(receipts().getFirst(), late.toByteArray()));

        assertThatThrownBy(() -> restoreInto(path("refused"), older, "--erasures", list))
                .hasMessageContainingAll(
                        "erased data could return", "after erasure 2 of", "--accept-incomplete-erasures");
        assertThat(Path.of(path("refused"))).doesNotExist();

        restore(() -> older, "--erasures", list, "--accept-incomplete-erasures");

        assertThat(printed).contains("erased data may be back", "erasure 2 of").doesNotContain("erasure 1 of");
    }

    private void erase(String kind, String name) {
        assertThat(connectAsOperator(
                        "ErasureService/Erase",
                        "'reason':'test','names':true,'targets':[{'kind':'%s','name':'%s'}]".formatted(kind, name)))
                .contains("receipt");
        await().atMost(TIMEOUT)
                .until(() -> receipts().stream()
                        .allMatch(record -> ErasureCodec.decodeReceipt(record).isFinished()));
    }

    private List<byte[]> receipts() {
        return ErasureServiceGrpc.newBlockingStub(admin())
                .exportErasures(ExportErasuresRequest.getDefaultInstance())
                .getErasuresList()
                .stream()
                .map(erasure -> erasure.getRecord().toByteArray())
                .toList();
    }

    private String exportErasures() throws IOException {
        return export(receipts());
    }

    private String export(List<byte[]> receipts) throws IOException {
        List<String> lines = receipts.stream()
                .map(record -> "{\"record\":\"" + Base64.getEncoder().encodeToString(record) + "\"}")
                .toList();
        return Files.write(Path.of(path("erasures")), lines).toString();
    }
}
