package io.statehouse.raft.disk;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.apache.ratis.util.VersionInfo;

/**
 * Refuses to start when the classes of Ratis that statehouse-raft replaces are not replaced, or Ratis is of another release.
 */
final class RatisClasses {
    /** The release that our classes were written for. Compare each with its original before this changes. */
    static final String VERSION = "3.3.0";

    static final List<String> REPLACED = List.of(
            "org.apache.ratis.server.impl.FollowerState",
            "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog",
            "org.apache.ratis.server.storage.RaftStorageMetadataFileImpl",
            "org.apache.ratis.util.AtomicFileOutputStream",
            "org.apache.ratis.util.PeerProxyMap",
            "org.apache.ratis.util.PureJavaCrc32C");

    private RatisClasses() {}

    static void require() {
        requireVersion(version());
        if (!REPLACED.stream().allMatch(RatisClasses::isReplaced)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "one of " + REPLACED
                            + " was loaded as Ratis has it, which can forget a vote or a commit, find a dead leader"
                            + " late or lose a member that moved; put statehouse-raft before Ratis on the class path");
        }
    }

    private static boolean isReplaced(String name) {
        try {
            return ReplacesRatis.class.isAssignableFrom(Class.forName(name));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("Ratis is not on the class path", e);
        }
    }

    /** Ratis looks for its own version by a word in capitals, which it does not find where those of i have a dot, as in Turkish. */
    private static String version() {
        var told = new Properties();
        try (InputStream file = VersionInfo.class.getResourceAsStream("/ratis-version.properties")) {
            if (file != null) {
                told.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return told.getProperty("version", "without a version");
    }

    static void requireVersion(String found) {
        if (!found.equals(VERSION)) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "Ratis " + found + " is on the class path, and statehouse-raft replaces classes of Ratis " + VERSION
                            + "; put ratis-server, ratis-grpc and ratis-common " + VERSION + " there");
        }
    }
}
