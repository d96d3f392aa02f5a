package io.statehouse.client;

import io.statehouse.proto.file.OwnerOnly;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exclusive use of a backup's staging directory. The operating system releases the lock when its process dies, which tells an
 * abandoned directory from one that is in use.
 */
final class StagingLock implements AutoCloseable {
    /** No file of a backup starts with a dot. */
    private static final String NAME = ".lock";

    /** A POSIX lock is lost when its process closes any descriptor of the file, so a process must not open one twice. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;

    private StagingLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** Creates the directory, or takes over and empties an abandoned one. */
    static StagingLock acquire(Path directory) throws IOException {
        if (!HELD.add(directory)) {
            throw inUse(directory);
        }
        try {
            return open(directory);
        } catch (IOException | RuntimeException e) {
            HELD.remove(directory);
            throw e;
        }
    }

    private static StagingLock open(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        boolean isNew = create(directory);
        boolean isStaging = Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && (Files.exists(file) || contents(directory).isEmpty());
        if (!isStaging) {
            throw inTheWay(directory);
        }
        var channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                OwnerOnly.file(file));
        try {
            if (!tryLock(channel, directory, isNew)) {
                throw inUse(directory);
            }
            var lock = new StagingLock(directory, channel);
            lock.deleteContents();
            return lock;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean create(Path directory) throws IOException {
        try {
            Files.createDirectory(directory, OwnerOnly.directory(directory));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private static boolean tryLock(FileChannel channel, Path directory, boolean isNew) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (IOException e) {
            // Some network file systems have no locks. There, only the creator of the directory may use it.
            if (!isNew) {
                throw inTheWay(directory);
            }
            return true;
        }
    }

    /** Deletes every file but the lock file. */
    void deleteContents() throws IOException {
        for (Path file : contents(directory)) {
            Files.delete(file);
        }
    }

    /** Deletes the lock file, so that the directory can be renamed or deleted. */
    void deleteLockFile() throws IOException {
        // First unlinked, then unlocked: no other process may take over a finished backup.
        Files.deleteIfExists(directory.resolve(NAME));
        channel.close();
    }

    private static List<Path> contents(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith(NAME)).toList();
        }
    }

    private static BackupFailedException inUse(Path directory) {
        return new BackupFailedException("another backup is being written to " + directory);
    }

    private static BackupFailedException inTheWay(Path directory) {
        return new BackupFailedException(
                directory + " already exists; delete it unless a backup is being written there");
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD.remove(directory);
        }
    }
}
