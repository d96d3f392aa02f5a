package io.statehouse.node.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    @Test
    void anIdThatIsTooOldNamesTheClock() {
        assertThat(Refusals.of(new TxnId("t"), new Reply.IdExpired(0, 1)).text())
                .contains("client's clock");
    }

    @Test
    void aLongCauseIsCutAndOneWithoutWordsIsNamed() {
        assertThat(Refusals.line(new IllegalStateException("x".repeat(10_000)))).hasSizeLessThan(300);
        assertThat(Refusals.line(new StackOverflowError())).isEqualTo("StackOverflowError");
    }
}
