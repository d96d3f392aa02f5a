package io.statehouse.raft.cleanup;

import io.statehouse.raft.ConditionWait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Searches every file below a directory for markers: as text, hexadecimal or Base64, in its bytes and in the decoded rows of SST files. */
public final class MarkerSearch {
    /** Reported for an SST file with overwritten rows, which RocksDB's reader skips and which could hold any marker. */
    public static final String HIDDEN_ROWS = "rows that cannot be searched";

    private static final int LENGTH = 24;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    static {
        RocksDB.loadLibrary();
    }

    private MarkerSearch() {}

    public static String newMarker() {
        var marker = new StringBuilder();
        RANDOM.ints(LENGTH, 0, LETTERS.length()).forEach(i -> marker.append(LETTERS.charAt(i)));
        return marker.toString();
    }

    /** Returns the files that contain each marker. Markers that are in no file are left out. */
    public static Map<String, List<Path>> find(Path directory, Collection<String> markers) {
        while (true) {
            List<Path> files = filesIn(directory);
            Map<String, List<Path>> found = search(directory, files, markers);
            // A compaction that ends during the search has moved rows into files that were not searched.
            if (tables(files).equals(tables(filesIn(directory)))) {
                return found;
            }
        }
    }

    private static List<Path> tables(List<Path> files) {
        return files.stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .sorted()
                .toList();
    }

    private static Map<String, List<Path>> search(Path directory, List<Path> files, Collection<String> markers) {
        Map<String, List<Path>> found = new TreeMap<>();
        for (Path file : files) {
            String content = content(file);
            for (String marker : markers) {
                if (forms(marker).stream().anyMatch(content::contains)) {
                    found.computeIfAbsent(marker, _ -> new ArrayList<>()).add(directory.relativize(file));
                }
            }
            if (content.endsWith(HIDDEN_ROWS)) {
                found.computeIfAbsent(HIDDEN_ROWS, _ -> new ArrayList<>()).add(directory.relativize(file));
            }
        }
        return found;
    }

    /** RocksDB's info log prints keys in hexadecimal, and adapters store binary values in Base64 at any alignment. */
    private static List<String> forms(String marker) {
        List<String> forms = new ArrayList<>(List.of(marker));
        forms.add(HexFormat.of().withUpperCase().formatHex(marker.getBytes(StandardCharsets.UTF_8)));
        for (int skipped = 0; skipped < 3; skipped++) {
            String groups = marker.substring(skipped, skipped + (marker.length() - skipped) / 3 * 3);
            forms.add(Base64.getEncoder().encodeToString(groups.getBytes(StandardCharsets.UTF_8)));
        }
        return forms;
    }

    private static List<Path> filesIn(Path directory) {
        List<Path> files = new ArrayList<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    // Opening a lock file would release this process's lock on it.
                    if (attributes.isRegularFile()
                            && !file.getFileName().toString().equalsIgnoreCase("LOCK")) {
                        files.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                    if (e instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw e;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    private static String content(Path file) {
        try {
            String raw = words(Files.readAllBytes(file));
            return file.toString().endsWith(".sst") ? raw + rows(file) : raw;
        } catch (NoSuchFileException e) {
            // The node is running and has deleted it.
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps only the runs of visible ASCII that could hold a marker. Most bytes on disk are preallocated space. */
    private static String words(byte[] bytes) {
        var words = new StringBuilder();
        int start = 0;
        for (int end = 0; end <= bytes.length; end++) {
            if (end == bytes.length || bytes[end] <= ' ') {
                if (end - start >= LENGTH) {
                    words.append(new String(bytes, start, end - start, StandardCharsets.ISO_8859_1))
                            .append(' ');
                }
                start = end + 1;
            }
        }
        return words.toString();
    }

    /** Retries, because a flush or compaction may be writing the file. */
    private static String rows(Path file) throws IOException {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (Files.exists(file)) {
            try {
                return decode(file);
            } catch (RocksDBException e) {
                if (System.nanoTime() - deadline > 0 || !ConditionWait.isOver(Duration.ofMillis(50))) {
                    throw new IOException("cannot decode " + file, e);
                }
            }
        }
        return "";
    }

    private static String decode(Path file) throws RocksDBException {
        try (var options = new Options();
                var read = new ReadOptions();
                var reader = new SstFileReader(options)) {
            reader.open(file.toString());
            var text = new StringBuilder();
            long visible = 0;
            try (var rows = reader.newIterator(read)) {
                for (rows.seekToFirst(); rows.isValid(); rows.next(), visible++) {
                    text.append(new String(rows.key(), StandardCharsets.ISO_8859_1))
                            .append(new String(rows.value(), StandardCharsets.ISO_8859_1));
                }
                rows.status();
            }
            var properties = reader.getTableProperties();
            boolean hidesRows = properties.getNumEntries() - properties.getNumDeletions() > visible;
            return hidesRows ? text + HIDDEN_ROWS : text.toString();
        }
    }
}
