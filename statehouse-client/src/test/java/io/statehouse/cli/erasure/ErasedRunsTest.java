package io.statehouse.cli.erasure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.agent.ScriptedRun;
import io.statehouse.client.Range;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasure of the runs and guarded calls of a session. */
class ErasedRunsTest extends ErasureFixture {
    private static final String SESSION = "chat-" + MARKER;

    private static String sha256(String text) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static Map<String, ?> keyed(String shown) throws NoSuchAlgorithmException {
        return Map.of(
                "id", "refund@1",
                "key", Map.of("name", "refund/" + shown, "sha256", sha256("refund/" + SECRET)),
                "input", Map.of("to", SECRET),
                "defaults", List.of(Map.of("path", List.of("note"), "value", SECRET)));
    }

    private ScriptedRun start(String session, String user) {
        ScriptedRun run = new ScriptedRun(agents, session, "r-" + UUID.randomUUID());
        run.start(user, user);
        return run;
    }

    private void forget() {
        db.erasures().forget(SESSION, "request", List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"succeeded", "unknown"})
    void forgottenRunKeepsNoTextAndItsCallDoesNotRunAgainUnderAnyMask(String outcome) throws NoSuchAlgorithmException {
        ScriptedRun run = start(SESSION, SECRET);
        run.finish(run.begin(keyed("*" + MARKER)), outcome, SECRET);
        run.release("paused");
        assertThat(find(sha256(SECRET))).isNotEmpty();

        forget();

        assertThat(find(MARKER)).isEmpty();
        assertThat(find(sha256(SECRET))).isEmpty();
        assertThat(db.keys(Range.of("@runs")).toList()).isEmpty();
        for (String shown : List.of("*" + MARKER, "#", SECRET)) {
            Map<String, ?> again = start("other" + shown.length(), "bob").begin(keyed(shown));
            assertThat(again.get("verdict")).isEqualTo(outcome.equals("succeeded") ? "reuse" : "pause");
            assertThat(again.toString()).doesNotContain(SECRET);
        }
    }

    @Test
    void returningUsersCallIsNewAlthoughItHasTheIdOfAnErasedOne() {
        for (int visit = 0; visit < 3; visit++) {
            ScriptedRun run = start(SESSION, "ada");
            Map<String, ?> claim = run.begin(Map.of("id", "refund@1", "plan", "user/" + run.id()));

            assertThat(claim.get("verdict")).isEqualTo("execute");
            run.finish(claim, "succeeded", SECRET);
            forget();
        }
    }

    @Test
    void forgettingErasesACancellationAndKeepsTheHold() {
        ScriptedRun run = start(SESSION, SECRET);
        ok("holds", "set", "tool:refund");
        run.begin(Map.of("id", "refund@1"));
        ok("runs", "cancel", SESSION, run.id(), "--reason", SECRET);

        forget();

        assertThat(find(MARKER)).isEmpty();
        assertThat(start("other", "bob").begin(Map.of()).get("kind")).isEqualTo("hold");
    }

    @Test
    void forgottenSessionKeepsNoWithdrawnApprovalAndStartsAgain() {
        ScriptedRun run = start(SESSION, SECRET);
        run.begin(Map.of("approval", true, "id", "refund@1"));
        run.release("completed");

        forget();

        assertThat(find(MARKER)).isEmpty();
        assertThat(db.keys(Range.of("@approvals")).toList()).isEmpty();
        assertThat(start(SESSION, "ada")
                        .begin(Map.of("approval", true, "id", "refund@1"))
                        .get("verdict"))
                .isEqualTo("pause");
    }

    @Test
    void resultOfACallThatWasForgottenWhileItRanIsNotStored() throws NoSuchAlgorithmException {
        ScriptedRun run = start(SESSION, SECRET);
        Map<String, ?> claim = run.begin(keyed("*"));
        forget();

        run.finish(claim, "succeeded", SECRET);

        assertThat(find(MARKER)).isEmpty();
        assertThat(start("other", "bob").begin(keyed("*")).get("verdict")).isEqualTo("reuse");
    }

    @Test
    void callIsErasedByItsRealKeyAlthoughItsRecordHasAMaskedOne() throws NoSuchAlgorithmException {
        ScriptedRun run = start("chat", "ada");
        run.finish(run.begin(keyed("*")), "succeeded", SECRET);

        ok("erase", "--tool-call", "refund/" + SECRET, "--reason", "request", "--yes");

        assertThat(start("other", "ada").begin(keyed("#")).get("output"))
                .isEqualTo("Already executed, but the result is unavailable: it was erased");
    }
}
