package io.statehouse.raft.disk;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.apache.ratis.util.VersionInfo;

/** Refuses to start if an application has put its own Ratis ahead of the patched one in statehouse-raft. */
final class RatisClasses {
    /** The release that the patches in src/main/patches were written for. */
    static final String VERSION = "3.3.0";

    static final List<String> PATCHED = List.of(
            "org.apache.ratis.server.impl.FollowerState",
            "org.apache.ratis.server.impl.LeaderElection",
            "org.apache.ratis.server.impl.LeaderStateImpl",
            "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog",
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
            "org.apache.ratis.server.storage.RaftStorageMetadataFileImpl",
            "org.apache.ratis.util.AtomicFileOutputStream",
            "org.apache.ratis.util.PeerProxyMap");

    private static final String REMEDY = "remove ratis-common and ratis-server from the class path";

    private RatisClasses() {}

    static void require() {
        requireVersion(version());
        if (!PATCHED.stream().allMatch(RatisClasses::isPatched)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "one of " + PATCHED + " was loaded without its patch, so this node could lose a vote or a commit; "
                            + REMEDY);
        }
    }

    private static boolean isPatched(String name) {
        try {
            return PatchedRatisClass.class.isAssignableFrom(Class.forName(name));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("Ratis is not on the class path", e);
        }
    }

    /** Reads the file directly, because Ratis's own lookup fails in a Turkish locale. */
    private static String version() {
        var properties = new Properties();
        try (InputStream file = VersionInfo.class.getResourceAsStream("/ratis-version.properties")) {
            if (file != null) {
                properties.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version", "without a version");
    }

    static void requireVersion(String found) {
        if (!found.equals(VERSION)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "Ratis " + found + " is on the class path, and statehouse-raft contains Ratis " + VERSION + "; "
                            + REMEDY);
        }
    }
}
