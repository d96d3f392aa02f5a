package io.statehouse.raft.archive;

import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object store in a directory, which several members may share over a network file system.
 *
 * <p>The directory is created by the first write. An object is written in {@code .tmp}, fsynced and then renamed.
 */
public final class DirectoryStore implements ObjectStore {
    private static final String TEMPORARY = ".tmp";
    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9-]+");

    /** A temporary file of this age was left by a crash. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    private static final int RENAME_ATTEMPTS = 3;

    /** The JDK keeps a direct buffer per thread that is as large as the largest read or write. */
    private static final int CHUNK_BYTES = 256 << 10;

    private final Path root;
    private volatile long sweptMillis;

    /** Gives a complete temporary file the name of its object. */
    private interface Placement {
        void apply(Path temporary, Path target) throws IOException;
    }

    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        write(name, contents, (temporary, target) -> Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void create(String name, byte[] contents) throws IOException {
        write(name, contents, DirectoryStore::linkIfAbsent);
    }

    /** Unlike a rename, a hard link never replaces its target, also on NFS. */
    private static void linkIfAbsent(Path temporary, Path target) throws IOException {
        try {
            Files.createLink(target, temporary);
        } catch (FileSystemException | UnsupportedOperationException e) {
            // Either the object exists, or the file system has no hard links.
            if (Files.notExists(target)) {
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private void write(String name, byte[] contents, Placement placement) throws IOException {
        Path target = pathOf(name);
        Path directory = root.resolve(TEMPORARY);
        DiskGuard.createDirectories(directory);
        Path temporary = Files.createTempFile(directory, "put-", "", OwnerOnly.file(directory));
        try {
            sweep(directory, Files.getLastModifiedTime(temporary).toMillis());
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                for (int at = 0; at < contents.length; ) {
                    at += channel.write(ByteBuffer.wrap(contents, at, Math.min(CHUNK_BYTES, contents.length - at)));
                }
                channel.force(true);
            }
            place(temporary, target, placement);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Deletes abandoned temporary files. The time is the file system's, because other machines write here too. */
    private void sweep(Path directory, long nowMillis) throws IOException {
        if (Math.abs(nowMillis - sweptMillis) < ABANDONED.toMillis()) {
            return;
        }
        sweptMillis = nowMillis;
        for (String name : namesIn(directory)) {
            BasicFileAttributes file = attributesOf(directory.resolve(name));
            if (file != null && nowMillis - file.lastModifiedTime().toMillis() > ABANDONED.toMillis()) {
                Files.deleteIfExists(directory.resolve(name));
            }
        }
    }

    private static void place(Path temporary, Path target, Placement placement) throws IOException {
        Path parent = Objects.requireNonNull(target.getParent());
        for (int attempt = 1; ; attempt++) {
            try {
                DiskGuard.createDirectories(parent);
                placement.apply(temporary, target);
                break;
            } catch (NoSuchFileException e) {
                // A concurrent delete has removed the directory while it was empty.
                if (attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
            }
        }
        DurableFile.fsyncDirectory(parent);
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        Path file = pathOf(name);
        try (FileChannel channel = FileChannel.open(file)) {
            long size = channel.size();
            if (size > OBJECT_BYTES_MAX) {
                throw new IOException(file + " is " + size + " bytes; the limit is " + OBJECT_BYTES_MAX);
            }
            byte[] contents = new byte[(int) size];
            for (int at = 0; at < size; ) {
                int read = channel.read(ByteBuffer.wrap(contents, at, Math.min(CHUNK_BYTES, contents.length - at)));
                if (read < 0) {
                    throw new IOException(file + " was truncated while it was read");
                }
                at += read;
            }
            return contents;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public List<Listed> list(String prefix, String after, int max) throws IOException {
        List<Listed> found = new ArrayList<>();
        collect(prefix, after, max, found);
        return found;
    }

    /** Walks one directory in order, and reads the attributes only of entries that can be part of the result. */
    private void collect(String prefix, String after, int max, List<Listed> found) throws IOException {
        Path directory = prefix.isEmpty() ? root : pathOf(prefix.substring(0, prefix.length() - 1));
        List<String> names = namesIn(directory).stream()
                .filter(name -> (prefix + name + "/").compareTo(after) > 0 || after.startsWith(prefix + name + "/"))
                .filter(name -> SEGMENT.matcher(name).matches())
                .sorted()
                .toList();
        for (int i = 0; i < names.size() && found.size() < max; ) {
            // The directory "a" sorts as "a/", after its sibling "a-b", so names that extend another are ordered with
            // it.
            int end = i + 1;
            while (end < names.size() && names.get(end).startsWith(names.get(i) + "-")) {
                end++;
            }
            for (Listed entry : describe(directory, prefix, names.subList(i, end))) {
                if (found.size() < max && entry.name().endsWith("/")) {
                    collect(entry.name(), after, max, found);
                } else if (found.size() < max && entry.name().compareTo(after) > 0) {
                    found.add(entry);
                }
            }
            i = end;
        }
    }

    /** Returns the entries that still exist, in order. A directory's name ends with a slash. */
    private static List<Listed> describe(Path directory, String prefix, List<String> names) throws IOException {
        List<Listed> entries = new ArrayList<>();
        for (String name : names) {
            BasicFileAttributes file = attributesOf(directory.resolve(name));
            if (file != null) {
                entries.add(new Listed(
                        prefix + name + (file.isDirectory() ? "/" : ""),
                        file.size(),
                        file.lastModifiedTime().toMillis()));
            }
        }
        entries.sort(Comparator.comparing(Listed::name));
        return entries;
    }

    private static List<String> namesIn(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(directory)) {
            entries.forEach(entry -> names.add(entry.getFileName().toString()));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return Collections.unmodifiableList(names);
    }

    private static @Nullable BasicFileAttributes attributesOf(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Also removes the directories that become empty. */
    @Override
    public void delete(String name) throws IOException {
        try {
            for (Path path = pathOf(name); path != null && !path.equals(root); path = path.getParent()) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException ignored) {
            // Other objects are stored there.
        }
    }

    private Path pathOf(String name) {
        for (String segment : name.split("/", -1)) {
            if (!SEGMENT.matcher(segment).matches()) {
                throw new IllegalArgumentException("'" + name + "' is not an object name");
            }
        }
        return root.resolve(name);
    }
}
