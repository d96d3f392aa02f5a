package io.statehouse.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.doctor.DoctorFinding.Check;
import io.statehouse.cli.doctor.DoctorFinding.Severity;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.ClusterStatus;
import io.statehouse.client.MemberRole;
import io.statehouse.client.NodeExamination;
import io.statehouse.client.RefusalCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DoctorTest {
    private static final long GIB = 1L << 30;
    private static final long NOW = 1_700_000_000_000L;

    /** What differs between the nodes of these tests. */
    private record Patient(String leader, long freeBytes, long clockAheadMillis, String version, String value) {
        static final Patient WELL = new Patient("n1", 50 * GIB, 0, "0.1.0", "10");

        Patient withFree(long bytes) {
            return new Patient(leader, bytes, clockAheadMillis, version, value);
        }

        Patient withClockAhead(long millis) {
            return new Patient(leader, freeBytes, millis, version, value);
        }

        Patient withValue(String other) {
            return new Patient(leader, freeBytes, clockAheadMillis, version, other);
        }

        Patient withVersion(String other) {
            return new Patient(leader, freeBytes, clockAheadMillis, other, value);
        }

        Patient withoutLeader() {
            return new Patient("", freeBytes, clockAheadMillis, version, value);
        }
    }

    @Test
    void whyANodeCannotServeIsToldByItsName() {
        var well = Objects.requireNonNull(report("n1", Patient.WELL).examination());
        var refusing = new NodeExamination(
                well.status(),
                "no room (DISK_FULL)",
                well.clockMillis(),
                well.ownClockMillis(),
                well.callTime(),
                well.diskFreeBytes(),
                well.diskTotalBytes(),
                well.diskReserveBytes(),
                well.settings(),
                well.certificateEndsMillis());
        var reports =
                List.of(NodeReport.responded("n1:1", refusing), report("n2", Patient.WELL), report("n3", Patient.WELL));

        assertThat(Doctor.findings(reports, true)).singleElement().satisfies(finding -> {
            assertThat(finding.check()).isEqualTo(Check.READY);
            assertThat(finding.what()).contains("(DISK_FULL)");
        });
    }

    @Test
    void nothingIsFoundInAHealthyCluster() {
        assertThat(findings(Patient.WELL, Patient.WELL, Patient.WELL)).isEmpty();
    }

    @Test
    void aNodeThatDoesNotAnswerLeavesNoMoreToFail() {
        var reports = List.of(report("n1", Patient.WELL), report("n2", Patient.WELL), silent("n3"));

        var findings = Doctor.findings(reports, true);

        assertThat(findings).extracting(DoctorFinding::check).containsExactly(Check.REACHABLE, Check.QUORUM);
        assertThat(findings).extracting(DoctorFinding::severity).containsExactly(Severity.CRITICAL, Severity.WARNING);
        assertThat(findings.get(0).advice()).contains("cluster replace n3");
    }

    @Test
    void anOpenErasureIsAWarningWhenAMemberIsDownOrAfterADay() {
        var up = report("n2", Patient.WELL);

        assertThat(erasureFinding(Duration.ofMinutes(5), up).severity()).isEqualTo(Severity.NOTICE);
        assertThat(erasureFinding(Duration.ofHours(24), up).severity()).isEqualTo(Severity.WARNING);
        assertThat(erasureFinding(Duration.ofMinutes(5), silent("n2"))).satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.advice()).contains("erasure show 7");
        });
    }

    private static DoctorFinding erasureFinding(Duration age, NodeReport other) {
        var well = Objects.requireNonNull(report("n1", Patient.WELL).examination());
        var unclean = new NodeExamination(
                well.status(),
                "",
                well.clockMillis(),
                well.ownClockMillis(),
                well.callTime(),
                well.diskFreeBytes(),
                well.diskTotalBytes(),
                well.diskReserveBytes(),
                well.settings(),
                well.certificateEndsMillis(),
                0,
                7,
                age,
                null);
        return Doctor.findings(List.of(NodeReport.responded("n1:1", unclean), other), true).stream()
                .filter(finding -> finding.check() == Check.ERASURE)
                .findAny()
                .orElseThrow();
    }

    @Test
    void aLostMajorityIsCritical() {
        var findings = Doctor.findings(List.of(report("n1", Patient.WELL), silent("n2"), silent("n3")), true);

        assertThat(findings)
                .filteredOn(finding -> finding.check() == Check.QUORUM)
                .singleElement()
                .extracting(DoctorFinding::severity)
                .isEqualTo(Severity.CRITICAL);
    }

    @Test
    void aDiskBelowItsReserveIsCriticalAndOneNearItAWarning() {
        var findings = findings(Patient.WELL.withFree(GIB / 4), Patient.WELL.withFree(GIB - 1), Patient.WELL);

        assertThat(findings).extracting(DoctorFinding::check).containsOnly(Check.DISK);
        assertThat(findings).extracting(DoctorFinding::about).containsExactly("n1", "n2");
        assertThat(findings).extracting(DoctorFinding::severity).containsExactly(Severity.CRITICAL, Severity.WARNING);
    }

    @Test
    void aDiskWithoutRoomForCompactionIsAWarning() {
        var findings = findings(Patient.WELL.withFree(20 * GIB), Patient.WELL.withFree(21 * GIB), Patient.WELL);

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.about()).isEqualTo("n1");
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.what()).contains("compaction may need 20480 MiB");
        });
    }

    @Test
    void clocksThatAreFartherApartThanTheCallsCanExplainAreTold() {
        assertThat(findings(Patient.WELL, Patient.WELL.withClockAhead(509), Patient.WELL))
                .isEmpty();

        var findings = findings(Patient.WELL, Patient.WELL.withClockAhead(2_010), Patient.WELL);

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.check()).isEqualTo(Check.CLOCK);
            assertThat(finding.what()).contains("n2").contains("2000 ms");
        });
    }

    @Test
    void whatDiffersIsToldWithWhoHasIt() {
        var findings = findings(Patient.WELL.withValue("20"), Patient.WELL.withVersion("0.2.0"), Patient.WELL);

        assertThat(findings).extracting(DoctorFinding::check).containsExactlyInAnyOrder(Check.VERSION, Check.SETTINGS);
        assertThat(findings)
                .anySatisfy(
                        finding -> assertThat(finding.what()).isEqualTo("calls.max differs: {10=[n2, n3], 20=[n1]}"));
    }

    @Test
    void certificatesAreToldBeforeTheyExpireAndAfter() {
        var soon = report("n1", Patient.WELL, NOW + Duration.ofDays(29).toMillis());
        var over = report("n2", Patient.WELL, NOW - 1);
        var unreadable = report("n3", Patient.WELL, 0);

        var findings = Doctor.findings(List.of(soon, over, unreadable), true);

        assertThat(findings).extracting(DoctorFinding::check).containsOnly(Check.CERTIFICATE);
        assertThat(findings).extracting(DoctorFinding::about).containsExactly("n2", "n1", "n3");
        assertThat(findings.get(0).severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void aClusterWithoutLeaderIsCritical() {
        var nobody = Patient.WELL.withoutLeader();

        assertThat(findings(nobody, nobody, nobody))
                .extracting(DoctorFinding::check)
                .containsExactly(Check.LEADER);
    }

    @Test
    void aNodeThatAnswersAndRefusesIsNotToBeReplaced() {
        var denied = NodeReport.refused("n3", "n3:1", RefusalCode.PERMISSION_DENIED, "no grant");
        var old = NodeReport.refused("n2", "n2:1", RefusalCode.UNSUPPORTED, "no such call");

        var findings = Doctor.findings(List.of(report("n1", Patient.WELL), old, denied), true);

        assertThat(findings).extracting(DoctorFinding::check).containsExactly(Check.VERSION, Check.EXAMINED);
        assertThat(findings).extracting(DoctorFinding::severity).containsOnly(Severity.WARNING);
        assertThat(findings).extracting(DoctorFinding::advice).noneMatch(advice -> advice.contains("replace"));
        assertThat(findings.get(0).advice()).contains("upgrade");
        assertThat(findings.get(1).advice()).contains("token");
    }

    private static List<DoctorFinding> findings(Patient first, Patient second, Patient third) {
        return Doctor.findings(List.of(report("n1", first), report("n2", second), report("n3", third)), true);
    }

    private static NodeReport silent(String id) {
        return NodeReport.silent(id, id + ":1", "no answer");
    }

    private static NodeReport report(String id, Patient patient) {
        return report(id, patient, NOW + Duration.ofDays(90).toMillis());
    }

    private static NodeReport report(String id, Patient patient, long certificateEnd) {
        var members = List.of(member("n1"), member("n2"), member("n3"));
        var status =
                new ClusterStatus("c", id, role(id), 3, patient.leader(), 10, 10, 0, members, patient.version(), 2, 2);
        var heard = new NodeExamination(
                status,
                "",
                NOW + patient.clockAheadMillis(),
                NOW,
                Duration.ofMillis(10),
                patient.freeBytes(),
                100 * GIB,
                GIB / 2,
                Map.of("calls.max", patient.value(), "node.id", id),
                Map.of("tls.cert", certificateEnd),
                20 * GIB,
                0,
                Duration.ZERO,
                null);
        return NodeReport.responded(id + ":1", heard);
    }

    private static ClusterMember member(String id) {
        return new ClusterMember(id, id + ":2", id + ":1", role(id), null, 0, 0);
    }

    private static MemberRole role(String id) {
        return id.equals("n1") ? MemberRole.LEADER : MemberRole.FOLLOWER;
    }
}
