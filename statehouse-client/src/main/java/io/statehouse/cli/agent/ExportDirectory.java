package io.statehouse.cli.agent;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;

/**
 * A directory of numbered files that together hold each exported call once.
 *
 * <p>The cursor and the number of files advance together, after the new file is durable. An export that crashed before
 * that is repeated from the same cursor into the same file.
 */
final class ExportDirectory implements Closeable {
    private static final String STATE = ".cursor";

    private final Path path;
    private final String namespace;
    private final FileChannel lock;
    private String cursor = "";
    private long files;

    private ExportDirectory(Path path, String namespace) throws IOException {
        this.path = path;
        this.namespace = namespace;
        this.lock = FileChannel.open(path.resolve(".lock"), CREATE, WRITE);
    }

    /** Creates the directory if necessary, and locks it. */
    static ExportDirectory open(Path path, String namespace) throws IOException {
        if (Files.isRegularFile(path)) {
            throw new UsageError(path + " is a file; name a directory, or use --output");
        }
        Files.createDirectories(path);
        var directory = new ExportDirectory(path, namespace);
        try {
            if (directory.lock.tryLock() == null) {
                throw new UsageError("another export is writing to " + path + "; wait until it has ended");
            }
            if (Files.exists(path.resolve(STATE))) {
                directory.load();
            } else {
                directory.initialize();
            }
            return directory;
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Returns the position after the last export; empty before the first. */
    String cursor() {
        return cursor;
    }

    Path nextFile() {
        return path.resolve(String.format(Locale.ROOT, "calls-%06d.jsonl", files + 1));
    }

    /** Keeps {@link #nextFile} unless it is empty, and stores the position after it. */
    void commit(String next) throws IOException {
        if (Files.size(nextFile()) == 0) {
            Files.delete(nextFile());
        } else {
            fsync(nextFile());
            files++;
        }
        cursor = next;
        save();
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private void load() throws IOException {
        String damaged = path.resolve(STATE) + " is damaged; restore it, or export to a new directory";
        Map<String, ?> state;
        try {
            state = Json.parse(Files.readString(path.resolve(STATE))).toMap();
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new UsageError(damaged, e);
        }
        if (!(state.get("cursor") instanceof String position && state.get("files") instanceof Number count)) {
            throw new UsageError(damaged);
        }
        if (count.longValue() > 0 && !namespace.equals(state.get("namespace"))) {
            throw new UsageError(path + " holds the calls of namespace '" + state.get("namespace")
                    + "'; use another directory for '" + namespace + "'");
        }
        cursor = namespace.equals(state.get("namespace")) ? position : "";
        files = count.longValue();
    }

    private void initialize() throws IOException {
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(path, "calls-*.jsonl")) {
            if (earlier.iterator().hasNext()) {
                throw new UsageError(path + " has exported calls but no file " + STATE
                        + "; restore it, or export to a new directory");
            }
        }
        // Tells a crash during the first export from a lost cursor.
        save();
    }

    private void save() throws IOException {
        Path unfinished = path.resolve(STATE + ".part");
        Files.writeString(
                unfinished,
                new JsonLine()
                                .text("namespace", namespace)
                                .text("cursor", cursor)
                                .number("files", files) + "\n");
        fsync(unfinished);
        fsync(path);
        Files.move(unfinished, path.resolve(STATE), StandardCopyOption.ATOMIC_MOVE);
        fsync(path);
    }

    private static void fsync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, READ)) {
            channel.force(true);
        }
    }
}
