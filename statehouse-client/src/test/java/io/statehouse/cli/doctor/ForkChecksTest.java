package io.statehouse.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForkChecksTest {
    private static final Instant NOW = Instant.parse("2026-11-21T10:15:00Z");
    private static final RetentionPolicy WEEK = RetentionPolicy.NONE.maxAge(Duration.ofDays(7));

    private static Timeline made(String name, String parent, int daysAgo) {
        Instant at = NOW.minus(Duration.ofDays(daysAgo)).minusSeconds(1);
        return new Timeline("shop", name, parent, 100 - daysAgo, 0, at, null, false);
    }

    private static List<DoctorFinding> findings(RetentionPolicy policy, Timeline... timelines) {
        return ForkChecks.of(List.of(timelines), NOW, namespace -> policy);
    }

    @Test
    void theOldestForkThatKeepsMoreThanRetentionDoesIsNamed() {
        var found = findings(WEEK, made("young", "main", 7), made("old", "main", 9), made("older", "main", 30));

        assertThat(found).singleElement().satisfies(finding -> {
            assertThat(finding.about()).isEqualTo("namespace shop");
            assertThat(finding.what()).startsWith("timeline older (and 1 newer) holds back history since commit 70");
            assertThat(finding.what()).endsWith("30 days ago");
            assertThat(finding.advice()).contains("timeline delete older --namespace shop");
        });
    }

    @Test
    void withoutRetentionNoForkHoldsAnythingBack() {
        assertThat(findings(RetentionPolicy.NONE, made("older", "main", 30))).isEmpty();
        assertThat(findings(WEEK, made("child", "older", 30))).isEmpty();
        assertThat(findings(RetentionPolicy.NONE.keepVersions(3), made("old", "main", 1)))
                .hasSize(1);
    }
}
