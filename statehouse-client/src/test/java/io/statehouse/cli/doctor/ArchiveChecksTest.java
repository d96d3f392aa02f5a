package io.statehouse.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.client.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveChecksTest {
    private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # lag s | windows | gaps | base h | drill h | severity | finding
              61    | 1       | 0    | 1      | 1       | CRITICAL | last 61.0 s cannot be restored
              600   | 0       | 0    |        |         | WARNING  | last 10 min cannot be restored
              0     | 2       | 1    | 1      | 1       | NOTICE   | 1 gap
              0     | 2       | 2    | 1      | 1       | WARNING  | need a new base
              0     | 1       | 0    | 13     | 1       | WARNING  | base is 13 h old
              0     | 1       | 0    | 1      |         | NOTICE   | no drill has tested
              0     | 1       | 0    | 1      | 193     | WARNING  | since 2026-11-22T23:00:00Z
            """)
    void onlyTheLeaderReportsAnExceededThreshold(
            int lag,
            int windows,
            int gaps,
            @Nullable Integer base,
            @Nullable Integer drill,
            Severity severity,
            String what) {
        ArchiveStatus status = status(lag, windows, gaps, base, drill, "");

        assertThat(ArchiveChecks.of(status, true)).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(severity);
            assertThat(finding.what()).contains(what);
        });
        assertThat(ArchiveChecks.of(status, false)).isEmpty();
    }

    @Test
    void nothingIsFoundAtTheThresholds() {
        assertThat(ArchiveChecks.of(status(60, 1, 0, 12, 192, ""), true)).isEmpty();
    }

    @Test
    void failedDrillIsAWarningAlthoughAnEarlierOnePassed() {
        var base = new ArchiveStatus.BaseSummary(1, NOW, 9, 9);
        var status = new ArchiveStatus(
                "n1",
                NOW,
                "s3://acme/prod",
                false,
                Duration.ZERO,
                List.of(),
                0,
                base,
                Duration.ofHours(6),
                NOW.minusSeconds(60),
                "",
                NOW,
                false);

        assertThat(ArchiveChecks.of(status, true)).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.what()).contains("the last drill failed");
        });
    }

    @Test
    void aFollowerReportsItsFailure() {
        assertThat(ArchiveChecks.of(status(0, 0, 0, null, null, "no credentials"), false))
                .extracting(DoctorFinding::what)
                .containsExactly("the archive is failing: no credentials");
    }

    private static ArchiveStatus status(
            int lag, int windows, int gaps, @Nullable Integer baseHours, @Nullable Integer drillHours, String failure) {
        List<ArchiveStatus.Window> ranges = Collections.nCopies(windows, new ArchiveStatus.Window(1, NOW, 2, NOW));
        return new ArchiveStatus(
                "n1",
                NOW,
                "s3://acme/prod",
                false,
                Duration.ofSeconds(lag),
                ranges,
                gaps,
                baseHours == null
                        ? null
                        : new ArchiveStatus.BaseSummary(1, NOW.minus(Duration.ofHours(baseHours)), 9, 9),
                Duration.ofHours(6),
                drillHours == null ? null : NOW.minus(Duration.ofHours(drillHours)),
                failure);
    }
}
