package io.statehouse.cluster.bench.time;

import io.statehouse.cluster.Io;
import io.statehouse.cluster.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Inspects the memory of a node's process with {@code jcmd}. */
final class HeapProbe {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final Pattern USED = Pattern.compile("\\bused (\\d+)K");
    private static final Pattern LIMIT = Pattern.compile("-XX:MaxHeapSize=(\\d+)");
    private static final long BYTES_PER_K = 1 << 10;

    private final long pid;

    HeapProbe(long pid) {
        this.pid = pid;
    }

    /** Returns the heap bytes in use after a full garbage collection. */
    long liveBytes() {
        String unused = jcmd("GC.run");
        return usedBytes(jcmd("GC.heap_info"));
    }

    /** Sums the heap's generations, ignoring the class metadata that follows them. */
    static long usedBytes(String heapInfo) {
        int classes = heapInfo.indexOf("Metaspace");
        var match = USED.matcher(classes < 0 ? heapInfo : heapInfo.substring(0, classes));
        long kilobytes = 0;
        boolean isFound = false;
        while (match.find()) {
            kilobytes += Long.parseLong(match.group(1));
            isFound = true;
        }
        if (!isFound) {
            throw new IllegalArgumentException("jcmd tells no heap: " + heapInfo);
        }
        return kilobytes * BYTES_PER_K;
    }

    long heapLimitBytes() {
        return limitBytes(jcmd("VM.flags"));
    }

    static long limitBytes(String flags) {
        var match = LIMIT.matcher(flags);
        if (!match.find()) {
            throw new IllegalArgumentException("jcmd tells no limit of the heap: " + flags);
        }
        return Long.parseLong(match.group(1));
    }

    /** Returns the resident set size, which includes RocksDB's memory. */
    long residentBytes() {
        return statusBytes("VmRSS");
    }

    /** Returns the peak resident set size. */
    long mostResidentBytes() {
        return statusBytes("VmHWM");
    }

    private long statusBytes(String name) {
        Path status = Path.of("/proc", Long.toString(pid), "status");
        return statusBytes(Io.read(() -> Files.readString(status)), name);
    }

    static long statusBytes(String status, String name) {
        var match = Pattern.compile("(?m)^" + name + ":\\s*(\\d+) kB$").matcher(status);
        if (!match.find()) {
            throw new IllegalArgumentException("the status of the process tells no " + name);
        }
        return Long.parseLong(match.group(1)) * BYTES_PER_K;
    }

    private String jcmd(String command) {
        return Shell.run(JCMD.toString(), Long.toString(pid), command);
    }
}
