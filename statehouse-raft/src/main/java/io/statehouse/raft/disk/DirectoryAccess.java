package io.statehouse.raft.disk;

import io.statehouse.proto.file.OwnerOnly;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts a data directory to its owner. Earlier releases created directories and files according to the umask.
 *
 * <p>A setgid directory, as Kubernetes creates for {@code fsGroup}, keeps its group access. A directory that belongs to
 * another user or is sticky, like {@code /tmp}, is left unchanged. In these cases the remaining access is logged.
 */
final class DirectoryAccess {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryAccess.class);

    /** The names that a node writes. Any other content of the directory is left alone. */
    private static final Set<String> WRITTEN = Set.of(
            "identity",
            DiskGuard.MARKS,
            DiskGuard.ADMITTED,
            DirectoryLock.NAME,
            Ballast.NAME,
            DiskGuard.STORE_SIZES,
            "raft",
            "removed-groups",
            "state",
            "audit");

    private static final String MODE = "unix:mode";
    private static final int PERMISSIONS = 07777;
    private static final int SETGID = 02000;
    private static final int STICKY = 01000;
    private static final int OF_GROUP = 070;
    private static final int OF_OTHERS = 07;

    private DirectoryAccess() {}

    /** Removes the permissions of group and others, and logs those that remain. */
    static void restrict(Path directory) throws IOException {
        if (!OwnerOnly.hasPermissions(directory)) {
            return;
        }
        int mode = mode(directory);
        boolean isOfGroup = (mode & SETGID) != 0 && (mode & OF_GROUP) != 0;
        int excess = isOfGroup ? OF_OTHERS : OF_GROUP | OF_OTHERS;
        if ((mode & STICKY) == 0) {
            take(directory, excess);
        }
        for (String name : WRITTEN) {
            close(directory.resolve(name), excess);
        }
        warn(directory, isOfGroup);
    }

    private static void close(Path path, int excess) {
        if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            take(path, excess);
        } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            take(path, excess);
            try (var inside = Files.newDirectoryStream(path)) {
                inside.forEach(each -> close(each, excess));
            } catch (IOException | DirectoryIteratorException e) {
                LOG.debug("cannot check permissions; the error is reported when the files are read path={}", path, e);
            }
        }
    }

    private static void take(Path path, int excess) {
        try {
            int mode = mode(path);
            if ((mode & excess) != 0) {
                // Use the numeric mode: Java's permission API has no setgid bit and would clear it.
                Files.setAttribute(path, MODE, mode & ~excess);
            }
        } catch (IOException e) {
            LOG.debug("permissions left unchanged path={}", path, e);
        }
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE) & PERMISSIONS;
    }

    private static void warn(Path directory, boolean isOfGroup) throws IOException {
        int mode = mode(directory);
        String permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
        List<String> open = new ArrayList<>();
        if ((mode & OF_GROUP) != 0) {
            open.add(
                    "group " + Files.getAttribute(directory, "posix:group") + " (" + permissions.substring(3, 6) + ")");
        }
        if ((mode & OF_OTHERS) != 0) {
            open.add("all users (" + permissions.substring(6) + ")");
        }
        if (open.isEmpty()) {
            return;
        }
        String whom = String.join(" and ", open);
        if (isOfGroup && (mode & OF_OTHERS) == 0) {
            LOG.info("the data directory {} is shared with its group and remains accessible to {}", directory, whom);
        } else {
            LOG.warn(
                    "the data directory {} is accessible to {}, and this node cannot change that because it"
                            + " belongs to {} or is shared; give the node its own directory (data.dir), or run: chmod"
                            + " go= {}",
                    directory,
                    whom,
                    Files.getOwner(directory),
                    directory);
        }
    }
}
