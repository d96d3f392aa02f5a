package io.statehouse.raft.archive;

import io.statehouse.proto.file.Checksums;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** Identifies a writer by something that a copy of its disk does not share. */
final class WriterId {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int BYTES = 16;

    private WriterId() {}

    /**
     * Derives the id from the running kernel and the inode of a locked directory. A process that finds its own id in a claim therefore
     * knows that the claimant has ended. Where either is unavailable, the id is random.
     */
    static String of(Path directory, RandomGenerator random) {
        try {
            Object inode =
                    Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            if (inode == null) {
                return random(random);
            }
            String place = Files.readString(BOOT_ID) + inode + directory.toRealPath();
            return HexFormat.of()
                    .formatHex(Checksums.sha256().digest(place.getBytes(StandardCharsets.UTF_8)), 0, BYTES);
        } catch (IOException e) {
            return random(random);
        }
    }

    private static String random(RandomGenerator random) {
        byte[] id = new byte[BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
