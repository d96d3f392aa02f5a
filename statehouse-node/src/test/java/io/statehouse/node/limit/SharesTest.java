package io.statehouse.node.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SharesTest {
    private final FairShareLimiter shares = new FairShareLimiter("callsMax", 10_000);

    /** How many places a caller gets who takes all it can. */
    private static int takeAll(FairShareLimiter from, String caller) {
        for (int taken = 0; ; taken++) {
            try {
                from.take(caller, 1);
            } catch (ServiceException refusal) {
                assertThat(refusal.kind()).isEqualTo(ErrorKind.OVERLOADED);
                return taken;
            }
        }
    }

    @Test
    void howeverMuchSomeTakeSomethingIsLeftForTheNext() {
        Map<String, Integer> got = new LinkedHashMap<>();
        for (String caller : new String[] {"ada", "bea", "cleo", "dora", "eve"}) {
            got.put(caller, takeAll(shares, caller));
        }

        assertThat(got.values()).containsExactly(7_500, 1_875, 468, 117, 30);
        assertThat(shares.isFull()).isFalse();
    }

    @Test
    void theSmallestLimitIsStillOfUse() {
        FairShareLimiter one = new FairShareLimiter("callsMax", 1);

        assertThat(takeAll(one, "ada")).isEqualTo(1);
        assertThat(one.isFull()).isTrue();
        assertThat(takeAll(one, "bea")).isZero();
        one.release("ada", 1);
        assertThat(takeAll(one, "bea")).isEqualTo(1);
    }

    @Test
    void aCallerAloneGetsWhatTheSettingSays() {
        assertThat(takeAll(FairShareLimiter.beyond("callsMax", 10_000), "ada")).isEqualTo(10_000);
        assertThat(takeAll(FairShareLimiter.beyond("callsMax", 100), "ada")).isEqualTo(100);
        assertThat(takeAll(FairShareLimiter.beyond("callsMax", 3), "ada")).isEqualTo(3);
        assertThat(takeAll(FairShareLimiter.beyond("callsMax", 1), "ada")).isEqualTo(1);
    }

    @Test
    void aRefusalNamesTheLimitTheCallerAndWhatToDo() {
        takeAll(shares, "token ci");

        assertThatExceptionOfType(ServiceException.class)
                .isThrownBy(() -> shares.take("token ci", 1))
                .satisfies(refusal -> {
                    assertThat(refusal.text())
                            .startsWith("token ci holds 7500 of callsMax 10000")
                            .contains("release some");
                    assertThat(refusal.details())
                            .containsEntry("limit", "callsMax")
                            .containsEntry("max", "10000")
                            .containsEntry("actual", "7500")
                            .containsEntry("caller", "token ci")
                            .containsKey("retry_after_ms");
                });
    }

    @Test
    void aLimitThatIsReachedIsALineOfTheLog() {
        var said = new ListAppender<ILoggingEvent>();
        said.start();
        var log = (Logger) LoggerFactory.getLogger(LimitLog.class);
        log.addAppender(said);
        takeAll(shares, "token ci");
        takeAll(shares, "token ci");
        log.detachAppender(said);

        assertThat(said.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .contains("limit=callsMax", "caller=\"token ci\"");
    }

    @Test
    void whatCannotBeRefusedCountsAndKeepsTheCallerFromMore() {
        shares.add("ada", 20_000);

        assertThatExceptionOfType(ServiceException.class).isThrownBy(() -> shares.requireRoom("ada"));
        shares.release("ada", 20_000);
        shares.requireRoom("ada");
        assertThat(shares.taken()).isZero();
    }
}
