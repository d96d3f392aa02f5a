package io.statehouse.cli.agent;

import io.statehouse.proto.file.OwnerOnly;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of exported sessions: {@code sessions/ID.json}, {@code events/ID.jsonl} and {@code snapshots/ID.json}. */
record SessionFiles(Path directory) {
    private static final String SESSIONS = "sessions";
    private static final String EVENTS = "events";
    private static final String SNAPSHOTS = "snapshots";
    private static final String SUFFIX = ".json";

    static SessionFiles of(Path directory) {
        return new SessionFiles(directory);
    }

    static SessionFiles make(Path directory) throws IOException {
        for (String part : List.of(SESSIONS, EVENTS, SNAPSHOTS)) {
            Files.createDirectories(directory.resolve(part), OwnerOnly.directory(directory));
        }
        return of(directory);
    }

    Path session(String id) {
        return directory.resolve(SESSIONS).resolve(name(id) + SUFFIX);
    }

    Path events(String id) {
        return directory.resolve(EVENTS).resolve(name(id) + ".jsonl");
    }

    Path snapshot(String id) {
        return directory.resolve(SNAPSHOTS).resolve(name(id) + SUFFIX);
    }

    /** Lists the completely exported sessions by name. Skips hidden files, which macOS creates when it copies files. */
    List<Path> sessions() throws IOException {
        Path sessions = directory.resolve(SESSIONS);
        if (!Files.isDirectory(sessions)) {
            throw new NoSuchFileException(sessions.toString());
        }
        try (Stream<Path> files = Files.list(sessions)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Percent-encodes an id, which could otherwise escape the directory. Keeps letters, digits and {@code -_.}, except
     * a leading dot.
     */
    private static String name(String id) {
        String encoded = URLEncoder.encode(id, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
        return encoded.startsWith(".") ? "%2E" + encoded.substring(1) : encoded;
    }
}
