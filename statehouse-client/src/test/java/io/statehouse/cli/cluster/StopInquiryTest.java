package io.statehouse.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StopCheck;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stop check for a cluster that reports only its nodes' health. */
class StopInquiryTest {
    @ParameterizedTest
    @CsvSource({
        "3, 3, 3, 0, SAFE",
        "3, 3, 3, 2, UNSAFE",
        "3, 2, 2, 0, UNSAFE",
        "3, 3, 0, 0, UNSAFE",
        "3, 1, 1, 0, UNSAFE",
        "3, 1, 0, 0, NO_MAJORITY",
        "5, 4, 4, 1, SAFE",
        "5, 4, 4, 2, UNSAFE",
        "1, 1, 1, 0, NO_REDUNDANCY"
    })
    void countsReadyNodes(int listed, int responding, int ready, int named, StopCheck.Outcome expected) {
        var inquiry = new StopInquiry(
                ClientOptions.of("localhost:1"), List.of("n1", "n2").subList(0, named));
        assertThat(inquiry.fromHealth(listed, responding, Collections.nCopies(listed - ready, "down"))
                        .outcome())
                .isEqualTo(expected);
    }
}
