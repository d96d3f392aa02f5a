package io.statehouse.cli.credentials;

import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Json;
import io.statehouse.proto.file.Checksums;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores sign-ins in a private directory. Each bearer token has its own file, which running clients reload. */
record LoginFiles(Path directory) {
    private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LOCK_POLL = Duration.ofMillis(50);
    private static final int NAME_BYTES = 12;

    /** Work that needs exclusive access to the files. */
    interface Change {
        void run() throws IOException;
    }

    /** Returns null if the environment names no home directory. */
    static @Nullable LoginFiles of(Map<String, String> environment) {
        for (String variable : List.of("XDG_CONFIG_HOME", "APPDATA", "HOME")) {
            String base = environment.getOrDefault(variable, "");
            if (!base.isBlank()) {
                return new LoginFiles(Path.of(base, variable.equals("HOME") ? ".config" : "", "statehouse", "logins"));
            }
        }
        return null;
    }

    List<Login> all() throws IOException {
        if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .flatMap(file -> read(file).stream())
                    .toList();
        }
    }

    /** Returns the current state of a sign-in, which another process may have renewed or ended. */
    Optional<Login> reload(Login login) {
        return read(file(login, ".json"));
    }

    Path tokenFile(Login login) {
        return file(login, ".token");
    }

    /** Returns an empty string if the file is missing or damaged, so that a renewal can replace it. */
    String token(Login login) {
        try {
            return Files.readString(tokenFile(login)).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /** Runs a change under a lock: providers may end a session whose refresh token is used twice. */
    void locked(Change change) throws IOException {
        Files.createDirectories(directory);
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
        Path lock = directory.resolve("lock");
        try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
            while (!tryLock(channel)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new UsageError("another statehousectl holds " + lock + "; stop it, or try again");
                }
                LockSupport.parkNanos(LOCK_POLL.toNanos());
            }
            change.run();
        }
    }

    void save(Login login, String token) throws IOException {
        Map<String, Object> fields = Map.of(
                "fingerprint", login.fingerprint(),
                "addresses", login.addresses(),
                "name", login.name(),
                "refresh_token", login.refreshToken(),
                "renew_ms", login.renewMillis(),
                "expires_ms", login.expiresMillis());
        write(tokenFile(login), token);
        write(file(login, ".json"), Json.of(fields).text());
    }

    void delete(Login login) throws IOException {
        Files.deleteIfExists(tokenFile(login));
        Files.deleteIfExists(file(login, ".json"));
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** A damaged file counts as signed out, so that it cannot break commands for other clusters. */
    private static Optional<Login> read(Path file) {
        try {
            var fields = Json.parse(Files.readString(file)).toMap();
            if (fields.get("fingerprint") instanceof String fingerprint
                    && fields.get("addresses") instanceof List<?> addresses
                    && fields.get("name") instanceof String name
                    && fields.get("refresh_token") instanceof String refreshToken
                    && fields.get("renew_ms") instanceof Number renew
                    && fields.get("expires_ms") instanceof Number expires) {
                List<String> texts = addresses.stream().map(String::valueOf).toList();
                return Optional.of(
                        new Login(fingerprint, texts, name, refreshToken, renew.longValue(), expires.longValue()));
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    private void write(Path file, String text) throws IOException {
        // Temporary files are created readable only by their owner.
        Path unfinished = Files.createTempFile(directory, ".", ".part");
        try {
            Files.writeString(unfinished, text + "\n");
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private Path file(Login login, String suffix) {
        byte[] identity = (login.fingerprint() + login.addresses()).getBytes(StandardCharsets.UTF_8);
        return directory.resolve(HexFormat.of().formatHex(Checksums.sha256().digest(identity), 0, NAME_BYTES) + suffix);
    }
}
