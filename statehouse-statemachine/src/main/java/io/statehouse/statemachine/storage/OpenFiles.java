package io.statehouse.statemachine.storage;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Sizes RocksDB's table cache from the file descriptor limit of the process. */
final class OpenFiles {
    /** The rest is for sockets, the Raft log, and the copies that a backup or a snapshot opens. */
    private static final int WRITABLE_SHARE = 4;

    /** A read-only copy is scanned one file after another. */
    private static final int READ_ONLY_SHARE = 16;

    /** RocksDB's own minimum. */
    private static final int FILES_MIN = 20;

    /** Covers 1 TiB in full files. Each open file also takes memory. */
    private static final int FILES_MAX = 16_384;

    private OpenFiles() {}

    /** Returns how many SST files one database may keep open in this process. */
    static int max(boolean isReadOnly) {
        return max(descriptorLimit(), isReadOnly);
    }

    static int max(long descriptorLimit, boolean isReadOnly) {
        return Math.clamp(descriptorLimit / (isReadOnly ? READ_ONLY_SHARE : WRITABLE_SHARE), FILES_MIN, FILES_MAX);
    }

    private static long descriptorLimit() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        // An unlimited resource is reported as -1.
        return limit > 0 ? limit : FILES_MAX;
    }
}
