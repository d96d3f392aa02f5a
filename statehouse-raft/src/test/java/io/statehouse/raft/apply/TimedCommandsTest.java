package io.statehouse.raft.apply;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.statehouse.statemachine.apply.StateMachine;
import java.time.Instant;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class TimedCommandsTest {
    /** An exception that left a look would end all that follow. */
    @Test
    void aLookThatFailsIsNotTheLast() {
        var failing = new TimedCommands.Watched() {
            @Override
            public boolean isLeading() {
                return true;
            }

            @Override
            public <T> T query(Function<StateMachine, T> question) {
                throw new IllegalStateException("no answer");
            }
        };
        try (var upkeep = new TimedCommands("n1", () -> Instant.EPOCH, failing, command -> {})) {
            assertThatCode(upkeep::poll).doesNotThrowAnyException();
        }
    }
}
