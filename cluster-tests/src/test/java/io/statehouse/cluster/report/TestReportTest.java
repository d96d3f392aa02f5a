package io.statehouse.cluster.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {
    private static final String PASSED = "<testcase name=\"good\" classname=\"io.ATest\" time=\"1,234.5\"/>";
    private static final String FAILED = """
            <testcase name="bad" classname="io.ATest" time="0.5">
              <failure message="expected: 1&#10;but was: 2" type="AssertionError">the trace</failure>
              <system-out><![CDATA[ATest: re-run with -Dstatehouse.seed=-42
            10:00:00.000 INFO  Node nothing to see
            n1 10:00:01.000 ERROR Replica apply failed
            ]]></system-out>
            </testcase>""";
    private static final String SKIPPED = """
            <testcase name="away" classname="io.BTest" time="0"><skipped message="strace is missing"/></testcase>""";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    private Path root;

    private boolean report(String... tests) throws IOException {
        Path reports = Files.createDirectories(root.resolve("module/target/surefire-reports"));
        Files.writeString(
                reports.resolve("TEST-io.ATest.xml"),
                "<testsuite name=\"io.ATest\">" + String.join("\n", tests) + "</testsuite>");
        return TestReport.print(root, new PrintStream(printed, true, StandardCharsets.UTF_8));
    }

    private String text() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void theLastLineCountsAndARunWhereAllPassedIsGood() throws IOException {
        assertThat(report(PASSED)).isTrue();

        assertThat(text()).contains("  1234.5  io.ATest").endsWith("\n1 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void slowChaosCaseIsReportedAndPasses() throws IOException {
        assertThat(report("""
                        <testcase name="survives" classname="io.ChaosSuitesTest" time="40">
                          <system-out>F01  SLOW     40 s  kill the leader
                        SLOW     writes resume  gap p50 3000 ms
                        PASS     traffic recovers
                        </system-out>
                        </testcase>""")).isTrue();

        assertThat(text())
                .contains("  F01  SLOW     40 s  kill the leader\n  SLOW     writes resume  gap p50 3000 ms\n")
                .doesNotContain("traffic recovers");
    }

    @Test
    void aFailureIsToldWithItsAssertionItsSeedAndWhatNodesComplainedOf() throws IOException {
        assertThat(report(PASSED, FAILED)).isFalse();

        assertThat(text()).contains("""
                        FAILED io.ATest.bad
                          expected: 1
                          but was: 2
                          log: n1 10:00:01.000 ERROR Replica apply failed
                          again: ./scripts/test -Dtest=ATest -Dstatehouse.seed=-42
                        """).doesNotContain("nothing to see").endsWith("1 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void aTestOfPythonIsRunAgainByItsOwnScript() throws IOException {
        report("""
                <testcase name="test_a[x]" classname="integrations/langgraph.tests.test_saver" time="0.5">
                  <failure message="assert 1 == 2">the trace</failure>
                </testcase>""");

        assertThat(text())
                .contains("again: ./scripts/check-python --tests integrations/langgraph -- -m '' -k test_a\n");
    }

    @Test
    void aTestOfTypeScriptIsRunAgainByItsOwnScript() throws IOException {
        report("""
                <testcase name="a watch delivers" classname="clients/typescript.history" time="0.5">
                  <failure message="1 == 2">the trace</failure>
                </testcase>""");

        assertThat(text()).contains("again: ./scripts/check-typescript --all 'a watch delivers'\n");
    }

    @Test
    void aTestThatWasSkippedIsNoPassAndSaysWhy() throws IOException {
        assertThat(report(PASSED, SKIPPED)).isFalse();

        assertThat(text()).contains("  io.BTest.away: strace is missing");
    }

    @Test
    void aRunWithoutATestIsNoPass() throws IOException {
        assertThat(report()).isFalse();
    }
}
