package io.statehouse.cli.doctor;

/**
 * A problem that {@code doctor} found.
 *
 * @param about the node, the namespace, or "cluster"
 * @param check what was looked at, in one word
 * @param what the fact, with its figures
 * @param advice what to do
 */
record DoctorFinding(Severity severity, String about, Check check, String what, String advice) {
    /** From harmless to worst. */
    enum Severity {
        /** Will pass by itself. */
        NOTICE,
        /** Works, and will not for long or not through the next failure. */
        WARNING,
        /** Does not work. */
        CRITICAL
    }

    /** What is looked at. */
    enum Check {
        REACHABLE,
        /** It answers and does not let itself be looked at, or cannot be asked from here. */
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
        /** Those that keep more of the past than their namespace does. */
        TIMELINES,
        /** Tool calls whose outcome is unknown. */
        TOOLS,
        /** Erased data that is still on a disk. */
        ERASURE
    }
}
