package io.statehouse.node.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.LogException;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailuresTest {
    @Test
    void anAddressThatMayBeWrongIsOneWhereNobodyAnswers() {
        var refused = new LogException.ChangeRefused(LogException.Reason.SUSPECT_ADDRESS, "no such host");

        assertThat(Failures.of(refused).details())
                .containsOnly(Map.entry("reason", "UNREACHABLE"), Map.entry("suspect", "true"));
    }

    @Test
    void whatNobodyExpectedNamesItsCauseInOneLine() {
        var cause = new IllegalArgumentException("no such name: n1\n\tat somewhere");

        ServiceException told = Failures.of(new CompletionException(new IllegalStateException("outer", cause)));

        assertThat(told.kind()).isEqualTo(ErrorKind.INTERNAL_ERROR);
        assertThat(told.text())
                .isEqualTo("internal error on this node: IllegalArgumentException: no such name: n1")
                .hasLineCount(1);
    }
}
