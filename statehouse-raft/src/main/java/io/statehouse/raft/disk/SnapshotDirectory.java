package io.statehouse.raft.disk;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Manages the directories of the live database and its candidates, and the pointer file that names the live one.
 *
 * <p>The directory holds {@code CURRENT} and the {@code db-N} that it names. It may temporarily also hold {@code
 * staging-incoming} (a copy from the leader), {@code staging-N} (a backup being restored) and {@code checkpoint-N} (a
 * copy for a follower or a backup). A crash between any two steps leaves a pointer to a complete database. The next
 * startup removes the rest, except the copy from the leader, which is resumed.
 */
public final class SnapshotDirectory {
    private static final String POINTER = "CURRENT";
    private static final String DATABASE = "db-";
    private static final String STAGING = "staging-";
    private static final String INCOMING = STAGING + "incoming";
    private static final String CHECKPOINT = "checkpoint-";
    private static final Pattern DATABASE_NAME = Pattern.compile("db-[0-9]{1,18}");

    /** RocksDB adds the suffix while it writes a checkpoint. */
    private static final Pattern COPY_NAME = Pattern.compile("(?:checkpoint|db)-([0-9]{1,18})(?:\\.tmp)?");

    private final Path root;
    private final Limits limits;
    private final Halt halt;

    /** Guarded by this: the last number given to a copy. */
    private long copies;

    public SnapshotDirectory(Path root, Limits limits, Halt halt) {
        this.root = root;
        this.limits = limits;
        this.halt = halt;
    }

    public Path root() {
        return root;
    }

    /** Creates the first database if there is none, and removes leftovers from a crash. */
    public void prepare() {
        try {
            if (current() == null) {
                startFirst();
            }
            removeOthers();
        } catch (IOException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "cannot prepare the state directory " + root + ": " + FileProblem.of(e),
                    e);
        }
    }

    private void startFirst() throws IOException {
        // A crash here may have left an empty directory. The database is not opened until the pointer names it.
        Path first = root.resolve(DATABASE + 1);
        remove(root.resolve(POINTER + DurableFile.TEMPORARY_SUFFIX));
        if (isEmptyDirectory(first)) {
            Files.delete(first);
        }
        if (!list().isEmpty()) {
            throw new StartRefusedException(
                    ExitCode.METADATA_DAMAGED,
                    "the state directory " + root + " contains files but no " + POINTER
                            + " file that says which are in use; remove this member and add it again as a new one");
        }
        Files.createDirectory(first, OwnerOnly.directory(first));
        point(DATABASE + 1);
    }

    private static boolean isEmptyDirectory(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        try (var files = Files.list(path)) {
            return files.findAny().isEmpty();
        }
    }

    /** Returns the database that the pointer file names. */
    public Path requireCurrent() {
        Path database = current();
        if (database == null || !Files.isDirectory(database)) {
            throw new StartRefusedException(
                    ExitCode.METADATA_DAMAGED, "the database that " + root.resolve(POINTER) + " names is missing");
        }
        return database;
    }

    /** Opens the live database and starts its background compaction. A background failure stops the process. */
    public StateMachine open(Path database) {
        RocksStore store = RocksStore.open(database, this::stop);
        StateMachine state = StateMachine.open(store, limits);
        CompactionThread.start(store.compactor(), this::stop);
        return state;
    }

    /** Halts from a new thread, because process exit waits for RocksDB's threads and must not run on one of them. */
    private void stop(StoreFailedException failure) {
        Thread.ofPlatform()
                .name("database-failed")
                .start(() -> halt.now(ExitCode.STORAGE_FAILED, "the database failed in the background", failure));
    }

    /** Returns the log position of a copy that is not in use. */
    public LogPosition positionOf(Path copy) {
        try (var state = StateMachine.open(RocksStore.open(copy), limits)) {
            return state.applied();
        }
    }

    /** Returns the progress of a copy that is not in use, without modifying it. */
    public Applied progressOf(Path copy) {
        try (RocksStore store = RocksStore.openReadOnly(copy)) {
            return AppliedCodec.read(store);
        }
    }

    private @Nullable Path current() {
        try {
            Path pointer = root.resolve(POINTER);
            if (!Files.exists(pointer)) {
                return null;
            }
            // ISO 8859-1 decodes any bytes, so that corruption produces the error below and not a decoding error.
            String name = Files.readString(pointer, StandardCharsets.ISO_8859_1).strip();
            if (!DATABASE_NAME.matcher(name).matches()) {
                throw new StartRefusedException(ExitCode.METADATA_DAMAGED, pointer + " does not name a database");
            }
            return root.resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the directory for a copy from the leader, with whatever earlier attempts left in it. */
    public Path incoming() throws IOException {
        return Files.createDirectories(root.resolve(INCOMING), OwnerOnly.directory(root));
    }

    /** Deletes the unfinished copy from the leader, if there is one. */
    public void removeIncoming() throws IOException {
        remove(root.resolve(INCOMING));
    }

    /** Creates an empty directory for a backup that is being restored. */
    public Path newStaging() throws IOException {
        return Files.createDirectory(root.resolve(STAGING + nextNumber()), OwnerOnly.directory(root));
    }

    /** Returns a path for a new outgoing checkpoint, without creating it. */
    public Path newCheckpoint() throws IOException {
        return root.resolve(CHECKPOINT + nextNumber());
    }

    private synchronized long nextNumber() throws IOException {
        for (Path path : list()) {
            String name = path.getFileName().toString();
            String number = name.substring(name.lastIndexOf('-') + 1);
            copies = Math.max(copies, number.chars().allMatch(Character::isDigit) ? Long.parseLong(number) : 0);
        }
        return ++copies;
    }

    /** Durably makes a complete, fsynced copy the current database. */
    public synchronized void switchTo(Path staging) throws IOException {
        String from = staging.getFileName().toString();
        String name = from.equals(INCOMING) ? DATABASE + nextNumber() : from.replace(STAGING, DATABASE);
        DurableFile.rename(staging, root.resolve(name));
        point(name);
    }

    /** Reverts a switch, unless another switch has followed it. */
    public synchronized void switchBack(Path superseding, Path superseded) {
        try {
            if (superseding.equals(current())) {
                point(superseded.getFileName().toString());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Removes every database that is neither open nor current: the previous one, and copies that were superseded before
     * being opened. Leaves staging directories and checkpoints to their owners.
     */
    public synchronized void retireAllBut(Path open) {
        try {
            Path kept = current();
            for (Path path : list()) {
                boolean isDatabase = path.getFileName().toString().startsWith(DATABASE);
                if (isDatabase && !path.equals(open) && !path.equals(kept)) {
                    remove(path);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a copy from the leader is on disk, complete or not. */
    public boolean isReceiving() {
        return Files.exists(root.resolve(INCOMING));
    }

    /** Returns a number that no existing checkpoint or database exceeds, and every later one does. */
    public long lastCopyNumber() throws IOException {
        return nextNumber();
    }

    /** Returns whether a checkpoint, or a database other than the current one, has at most this number. */
    public synchronized boolean hasCopiesUpTo(long number) {
        try {
            Path kept = current();
            for (Path path : list()) {
                Matcher name = COPY_NAME.matcher(path.getFileName().toString());
                if (name.matches() && Long.parseLong(name.group(1)) <= number && !path.equals(kept)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns how far this disk is clean of erased data. A copy from the leader may contain some and voids the mark.
     */
    public synchronized CleanMark cleanMark() {
        try {
            return isReceiving() ? CleanMark.NONE : CleanMark.read(requireCurrent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Durably records the end of a cleanup, unless a snapshot has replaced the database that was cleaned. */
    public synchronized void recordClean(Path database, CleanMark mark) throws IOException {
        if (database.equals(current())) {
            // A power cut must not bring deleted files back after the mark is written.
            DurableFile.fsyncDirectory(root);
            DurableFile.fsyncDirectory(database);
            mark.write(database);
        }
    }

    private void point(String name) throws IOException {
        DurableFile.replace(root.resolve(POINTER), (name + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Fsyncs every file in a directory, and the directory itself. */
    public static void fsyncAll(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.force(true);
                }
            }
        }
        DurableFile.fsyncDirectory(directory);
    }

    /** Removes leftovers from a crash. Runs at startup, when nothing else uses the directory. */
    private void removeOthers() throws IOException {
        Path kept = current();
        for (Path path : list()) {
            String name = path.getFileName().toString();
            if (!path.equals(kept) && !name.equals(POINTER) && !name.equals(INCOMING)) {
                remove(path);
            }
        }
    }

    private List<Path> list() throws IOException {
        Files.createDirectories(root, OwnerOnly.directory(root));
        try (var paths = Files.list(root)) {
            return paths.sorted().toList();
        }
    }

    /** Removes a file, or a directory recursively. */
    public static void remove(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (var inside = Files.newDirectoryStream(path)) {
                for (Path each : inside) {
                    remove(each);
                }
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
        }
        Files.deleteIfExists(path);
    }
}
