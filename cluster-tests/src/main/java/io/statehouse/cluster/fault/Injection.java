package io.statehouse.cluster.fault;

import java.time.Duration;

/**
 * A system call fault, in strace's syntax.
 *
 * @param calls system call names, separated by commas
 * @param effect the effect on each matching call
 * @param when the calls to affect: {@code 3} for a thread's third, {@code 3+} for that and all later ones
 */
public record Injection(String calls, String effect, String when) {
    /** The calls that flush a file to disk. */
    public static final String SYNCS = "fsync,fdatasync";

    /** The calls that write to a file. */
    public static final String WRITES = "write,pwrite64,writev,pwritev";

    private static final String ALWAYS = "1+";

    /** Makes every call fail without effect, with an error from errno.h such as EIO or ENOSPC. */
    public static Injection failing(String calls, String error) {
        return new Injection(calls, "error=" + error, ALWAYS);
    }

    /** Delays the start of every call. */
    public static Injection delaying(String calls, Duration delay) {
        return new Injection(calls, "delay_enter=" + delay.toNanos() / 1_000, ALWAYS);
    }

    /** Kills the process just before the given call takes effect. Calls are counted from 1 in each thread. */
    public static Injection killingAt(String calls, int number) {
        return new Injection(calls, "signal=SIGKILL", Integer.toString(number));
    }

    String argument() {
        return "inject=" + calls + ":" + effect + ":when=" + when;
    }
}
