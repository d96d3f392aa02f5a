package io.statehouse.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ToolChecksTest {
    @Test
    void searchIsBoundedAndSaysWhereItStopped() {
        AtomicInteger pages = new AtomicInteger();

        var findings = ToolChecks.of(List.of("busy", "later"), (namespace, after) -> {
            return "{\"calls\":[],\"next\":\"" + pages.incrementAndGet() + "\"}";
        });

        assertThat(pages).hasValue(ToolChecks.PAGES_MAX);
        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(DoctorFinding.Severity.NOTICE);
            assertThat(finding.about()).isEqualTo("namespace busy");
        });
    }
}
