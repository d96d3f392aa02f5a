package io.statehouse.node.failure;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class FaultLogTest {
    private final AtomicLong now = new AtomicLong();
    private final FaultLog faults = new FaultLog(now::get);
    private final Logger log = (Logger) LoggerFactory.getLogger(FaultLogTest.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @BeforeEach
    void listen() {
        said.start();
        log.addAppender(said);
        log.setAdditive(false);
    }

    @AfterEach
    void stop() {
        log.detachAppender(said);
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            faults.write(log, "a call failed trace=" + i, new IllegalStateException("number " + i));
        }
    }

    private List<String> lines() {
        return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aFaultThatSomebodyRepeatsIsAStackSomeLinesAndACount() {
        fail(1_000);
        faults.write(log, "a call failed", new ArithmeticException("another"));
        faults.flush();
        assertThat(said.list).hasSize(1 + FaultLog.REPEATED_MAX + 1);
        assertThat(said.list)
                .filteredOn(line -> line.getThrowableProxy() != null)
                .hasSize(2);

        now.addAndGet(Duration.ofMinutes(1).toNanos());
        faults.flush();
        faults.flush();

        assertThat(lines()).hasSize(1 + FaultLog.REPEATED_MAX + 2);
        assertThat(lines().getLast())
                .startsWith("repeats of a fault were not logged fault=\"java.lang.IllegalStateException at ")
                .endsWith(" more=979");
    }

    /** By the trace that it was told. */
    @Test
    void whoHasTheSameFaultAsAnotherFindsHisOwn() {
        fail(2);

        assertThat(lines().getFirst()).isEqualTo("a call failed trace=0");
        assertThat(lines().getLast())
                .startsWith("again=\"java.lang.IllegalStateException at ")
                .endsWith("\" a call failed trace=1");
    }
}
