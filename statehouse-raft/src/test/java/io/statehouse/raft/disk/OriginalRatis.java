package io.statehouse.raft.disk;

import java.nio.file.Path;

/** Locates the unpatched jars that the build fetched, for tests that compare against them. Tests run in their module's directory. */
public final class OriginalRatis {
    private OriginalRatis() {}

    static Path jars() {
        return Path.of("../statehouse-raft/target/ratis-" + RatisClasses.VERSION)
                .toAbsolutePath();
    }

    public static Path commonJar() {
        return jars().resolve("ratis-common-" + RatisClasses.VERSION + ".jar");
    }
}
