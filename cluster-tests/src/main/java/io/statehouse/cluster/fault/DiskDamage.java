package io.statehouse.cluster.fault;

import io.statehouse.cluster.Io;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Damages the files of a stopped node by flipping bits, tearing their ends or deleting them. */
public final class DiskDamage {
    private static final String TEXT_OF_ROCKSDB = "LOG";

    private final Path data;

    /** The kinds of files that a node needs. */
    public enum Kind {
        /** Segments of the Raft log, in their order. */
        RAFT_LOG("raft/*/current/log_*"),
        /** This member's vote. */
        VOTE("raft/*/current/raft-meta"),
        /** Ratis's record of the membership. */
        CONFIGURATION("raft/*/current/raft-meta.conf"),
        /** The identity of the directory's owner. */
        IDENTITY("identity"),
        /** The index that the log is known to have reached. */
        MARKS("marks"),
        /** The name of the current database. */
        POINTER("state/CURRENT"),
        /** Tables of RocksDB. */
        SST("state/db-*/*.sst"),
        /** RocksDB's list of tables. */
        MANIFEST("state/db-*/MANIFEST-*"),
        /** The name of RocksDB's current manifest. */
        CURRENT("state/db-*/CURRENT"),
        /** The settings RocksDB was opened with. */
        OPTIONS("state/db-*/OPTIONS-*");

        private final String pattern;

        Kind(String pattern) {
            this.pattern = pattern;
        }
    }

    private DiskDamage(Path data) {
        this.data = data;
    }

    public static DiskDamage of(Path data) {
        return new DiskDamage(data);
    }

    /** Returns the files of a kind, sorted by name. There may be none. */
    public List<Path> files(Kind kind) {
        var matcher = data.getFileSystem().getPathMatcher("glob:" + data + "/" + kind.pattern);
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> Files.isRegularFile(file)
                            && matcher.matches(file)
                            && !file.getFileName().toString().equals(TEXT_OF_ROCKSDB))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The last file of a kind. */
    public Path file(Kind kind) {
        List<Path> files = files(kind);
        if (files.isEmpty()) {
            throw new IllegalStateException("there is no " + kind + " under " + data);
        }
        return files.get(files.size() - 1);
    }

    public static void flip(Path file, long offset, int bit) {
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            int was = open.read();
            open.seek(offset);
            open.write(was ^ (1 << bit));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Flips a random bit in the used part of a file, and returns the offset of its byte. */
    public static long flipAny(Path file, RandomGenerator random) {
        long offset = random.nextLong(usedBytes(file));
        flip(file, offset, random.nextInt(Byte.SIZE));
        return offset;
    }

    /** Returns a file's length without its trailing zeros. */
    public static long usedBytes(Path file) {
        byte[] bytes = Io.read(() -> Files.readAllBytes(file));
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Zeroes the last used bytes of a file, as a torn write would. */
    public static void tear(Path file, long bytes) {
        byte[] all = Io.read(() -> Files.readAllBytes(file));
        int end = (int) usedBytes(file);
        Arrays.fill(all, (int) Math.max(0, end - bytes), end, (byte) 0);
        Io.write(() -> Files.write(file, all));
    }

    /** Removes the last bytes of a file. */
    public static void truncate(Path file, long bytes) {
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(Math.max(0, open.length() - bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void remove(Path file) {
        Io.write(() -> Files.delete(file));
    }
}
