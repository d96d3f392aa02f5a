package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.awaitClean;
import static io.statehouse.raft.server.ArchiveRig.erase;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;

import io.statehouse.raft.archive.ArchiveOptions;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Archives in format 1, which every later release must restore. {@code ReleasedArchiveTest} with {@code -Dstatehouse.rewrite=true} records a missing file;
 * never replace one after its release.
 *
 * <p>Each holds a base at commit 0, a token, a quota, commits 1 to 3, a base at commit 3, the token's revocation alone in an object,
 * commit 4, an erasure of the key that commit 2 wrote, and a last commit.
 */
enum ReleasedArchive {
    PLAIN("none"),
    ENCRYPTED("0123456789abcdef".repeat(4));

    private static final String EXPECTED = "expected.txt";

    private final String key;

    ReleasedArchive(String key) {
        this.key = key;
    }

    private Path file() {
        return Path.of("src/test/resources/archive-1", name().toLowerCase(Locale.ROOT) + ".zip");
    }

    ArchiveRig unpack(Path root) throws IOException {
        if (Boolean.getBoolean("statehouse.rewrite") && !Files.exists(file())) {
            record(root.resolve("recording"));
        }
        var rig = new ArchiveRig(Files.createDirectories(root));
        rig.keys = ArchiveRig.keys(root, key);
        try (var zip = FileSystems.newFileSystem(file())) {
            copy(zip.getPath("/"), rig.directory);
        }
        return rig;
    }

    /** Returns the fingerprint of the recorded cluster's last state. */
    static String expected(ArchiveRig rig) throws IOException {
        return Files.readString(rig.directory.resolve(EXPECTED));
    }

    private void record(Path root) throws IOException {
        var rig = new ArchiveRig(Files.createDirectories(root));
        rig.keys = ArchiveRig.keys(root, key);
        rig.baseCommits = 3;
        try (var cluster = rig.start(1)) {
            var token =
                    new AccessToken("reader", "ab".repeat(32), List.of(new Grant(Role.READER, "default")), "", 0, 0);
            cluster.commit(new CreateToken(new TxnId("token"), token));
            cluster.commit(new SetQuota(new TxnId("quota"), "default", new Quota(1_000_000, 0, 0)));
            for (String name : List.of("first", "secret", "third")) {
                put(cluster, name);
                sync(cluster);
            }
            awaitBase(cluster, base -> base.at().value() >= 3);
            cluster.stop("n1");
            rig.baseCommits = ArchiveOptions.BASE_COMMITS;
            cluster.start("n1");
            sync(cluster);
            cluster.commit(new RevokeToken(new TxnId("revoke"), "reader", ""));
            sync(cluster);
            put(cluster, "fourth");
            sync(cluster);
            erase(cluster, "secret");
            awaitClean(cluster);
            put(cluster, "last");
            sync(cluster);
            Files.writeString(rig.directory.resolve(EXPECTED), onLeader(cluster, LocalCluster::fingerprint));
        }
        Files.createDirectories(file().getParent());
        try (var zip = FileSystems.newFileSystem(file(), Map.of("create", "true"))) {
            copy(rig.directory, zip.getPath("/"));
        }
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path target = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            }
        }
    }
}
