package io.statehouse.node.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.LogException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    @Test
    void anIdThatIsTooOldNamesTheClock() {
        assertThat(Refusals.of(new TxnId("t"), new Reply.IdExpired(0, 1)).text())
                .contains("client's clock");
    }

    @Test
    void anAddressThatMayBeWrongIsOneWhereNobodyAnswers() {
        var refused = new LogException.ChangeRefused(LogException.Reason.SUSPECT_ADDRESS, "no such host");

        assertThat(Refusals.of(refused).details())
                .containsOnly(Map.entry("reason", "UNREACHABLE"), Map.entry("suspect", "true"));
    }

    @Test
    void whatNobodyExpectedNamesItsCauseInOneLine() {
        var cause = new IllegalArgumentException("no such name: n1\n\tat somewhere");

        ServiceException told = Refusals.of(new CompletionException(new IllegalStateException("outer", cause)));

        assertThat(told.kind()).isEqualTo(ErrorKind.INTERNAL_ERROR);
        assertThat(told.text())
                .isEqualTo("internal error on this node: IllegalArgumentException: no such name: n1")
                .hasLineCount(1);
    }

    @Test
    void aLongCauseIsCutAndOneWithoutWordsIsNamed() {
        assertThat(Refusals.line(new IllegalStateException("x".repeat(10_000)))).hasSizeLessThan(300);
        assertThat(Refusals.line(new StackOverflowError())).isEqualTo("StackOverflowError");
    }
}
