package io.statehouse.cli.doctor;

/**
 * A problem that {@code doctor} found.
 *
 * @param about the node, the namespace, or "cluster"
 * @param check the check that found it
 * @param what a description with the measured values
 * @param advice the remedy
 */
record DoctorFinding(Severity severity, String about, Check check, String what, String advice) {
    /** Severities, in increasing order. */
    enum Severity {
        /** Expected to resolve without intervention. */
        NOTICE,
        /** The cluster works, but may not for long or after the next failure. */
        WARNING,
        /** Something is already failing. */
        CRITICAL
    }

    /** The subject of a check. */
    enum Check {
        REACHABLE,
        /** The node refused to be examined, or has no address that is reachable from here. */
        EXAMINED,
        IDENTITY,
        LEADER,
        READY,
        QUORUM,
        MEMBERS,
        LAG,
        DISK,
        CLOCK,
        CERTIFICATE,
        VERSION,
        SETTINGS,
        /** Timelines that retain history beyond the namespace's retention policy. */
        TIMELINES,
        /** Tool calls whose outcome is unknown. */
        TOOLS,
        /** Stalled runs, unused approvals and holds. */
        RUNS,
        /** Runs and deletion that wait for an operator after a restore. */
        RESTORE,
        /** Erased data that is still on a disk. */
        ERASURE,
        /** The continuous backup. */
        ARCHIVE
    }
}
