package io.statehouse.node.local;

import io.statehouse.proto.file.OwnerOnly;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.StoredMembers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The {@code local} subdirectory of a data directory, through which programs find the node that serves it.
 *
 * <p>Only the holder of its lock writes there, except for the empty proof files of {@link Users}. No file in it is data,
 * so none is fsynced, and one that is missing or damaged is created again. A copy of the directory inherits these files,
 * and none of them may lead its users to the original's node.
 */
public final class LocalDirectory implements Closeable {
    private static final String LOCK = "lock";
    private static final String TOKEN = "token";
    private static final String PORTS = "ports";
    private static final String HOME = "home";
    private static final String PROOF = "join-";
    private static final String ANNOUNCEMENT = "node";
    private static final String SHELL_VARIABLES = "env";
    private static final Pattern SECRET = Pattern.compile("[0-9a-f]{64}");

    private final Path data;
    private final Path files;
    private final FileChannel lock;
    private final Object lockIdentity;

    private LocalDirectory(Path data, Path files, FileChannel lock) throws IOException {
        this.data = data;
        this.files = files;
        this.lock = lock;
        this.lockIdentity = identityOf(files.resolve(LOCK));
    }

    /**
     * Opens the subdirectory without locking it, and creates it and the data directory if necessary.
     *
     * @throws StartRefusedException if the directory contains unrelated files, belongs to a cluster, or shares its files with
     *     the directory that it was copied from; it is then left unchanged
     */
    public static LocalDirectory open(Path data) throws IOException {
        List<String> found = DiskGuard.namesInUse(data);
        if (!found.isEmpty() && !DiskGuard.hasIdentity(data)) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    data + " is not a Statehouse data directory: it has no identity file, but contains "
                            + found.getFirst() + "; use a new or empty directory");
        }
        StoredMembers.requireSingle(data);
        requireOwnFiles(data);
        DiskGuard.createDirectories(data);
        if (!Files.isWritable(data)) {
            throw new AccessDeniedException(data.toString());
        }
        Path files = Files.createDirectories(data.resolve(DiskGuard.LOCAL), OwnerOnly.directory(data));
        // A copy or an unpacked archive may have lost its permissions.
        OwnerOnly.close(files);
        Path lock = files.resolve(LOCK);
        var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return new LocalDirectory(data, files, FileChannel.open(lock, options, OwnerOnly.file(lock)));
    }

    /** A node on a copy made by {@code cp -al} or {@code cp -as} would append to the original's Raft log. */
    private static void requireOwnFiles(Path data) throws IOException {
        Path lock = data.resolve(DiskGuard.LOCAL).resolve(LOCK);
        if (!Files.exists(lock) || !OwnerOnly.hasPermissions(lock)) {
            return;
        }
        boolean isLinked = Files.isSymbolicLink(lock) || (Integer) Files.getAttribute(lock, "unix:nlink") > 1;
        String home = read(lock.resolveSibling(HOME));
        if (isLinked && !home.isEmpty() && !home.equals(homeOf(data))) {
            throw new StartRefusedException(
                    ExitCode.IDENTITY_REFUSED,
                    data + " was copied from " + home + " with links, so a write would change both; copy the"
                            + " files themselves, for example with cp -RL");
        }
    }

    private static String homeOf(Path data) throws IOException {
        return data.toRealPath().toString().strip();
    }

    /** Returns the absolute path of the file that holds a data directory's token. */
    public static Path tokenFile(Path data) {
        return data.toAbsolutePath().resolve(DiskGuard.LOCAL).resolve(TOKEN);
    }

    /** Takes the lock unless another process holds it, and removes what a killed node or another directory's left. */
    public boolean tryLock() throws IOException {
        if (lock.tryLock() == null) {
            return false;
        }
        withdraw();
        discardProofs();
        adopt();
        return true;
    }

    private void discardProofs() throws IOException {
        try (var proofs = Files.newDirectoryStream(files, PROOF + "*")) {
            for (Path proof : proofs) {
                Files.deleteIfExists(proof);
            }
        }
    }

    /** Gives a copy its own ports and token. With the original's, the clients of either could reach the other's node. */
    private void adopt() throws IOException {
        String home = homeOf(data);
        if (!read(files.resolve(HOME)).equals(home)) {
            discardToken();
            Files.deleteIfExists(files.resolve(PORTS));
            write(files.resolve(HOME), home + "\n");
        }
    }

    /** Returns how the names of the proof files for a node's process begin. */
    static String proofPrefix(long pid) {
        return PROOF + pid + "-";
    }

    /** Returns whether a program has created the proof file with this nonce in this directory, and not in a copy. */
    public boolean hasProof(String nonce) {
        return SECRET.matcher(nonce).matches()
                && Files.exists(
                        files.resolve(proofPrefix(ProcessHandle.current().pid()) + nonce));
    }

    public Path data() {
        return data;
    }

    public Path log() {
        return files.resolve("node.log");
    }

    /** Returns whether the directory was deleted or moved. Its path may then belong to another node. */
    public boolean isGone() {
        try {
            return !identityOf(files.resolve(LOCK)).equals(lockIdentity);
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the directory's token. It survives restarts on the same ports, so clients and dashboard links keep working. */
    public String token(Supplier<String> newSecret) throws IOException {
        String token = read(files.resolve(TOKEN));
        if (!SECRET.matcher(token).matches()) {
            token = newSecret.get();
            write(files.resolve(TOKEN), token + "\n");
        }
        return token;
    }

    /** Makes the next call of {@link #token} generate a new one. */
    public void discardToken() throws IOException {
        Files.deleteIfExists(files.resolve(TOKEN));
    }

    /** Returns the ports of the previous start, or null if they are unknown. */
    public @Nullable LocalPorts previousPorts() throws IOException {
        return LocalPorts.parse(read(files.resolve(PORTS)));
    }

    public void remember(LocalPorts ports) throws IOException {
        write(files.resolve(PORTS), ports + "\n");
    }

    /** Publishes a node that is ready. */
    public void announce(Announcement node) throws IOException {
        Path ignored = data.resolve(".gitignore");
        if (!Files.exists(ignored)) {
            write(ignored, "*\n");
        }
        write(files.resolve(SHELL_VARIABLES), node.toShell(files.toRealPath()));
        write(files.resolve(ANNOUNCEMENT), node.toText());
    }

    /** Returns the announcement of the node that holds the lock, or null while that node starts or stops. */
    public @Nullable Announcement announcement() throws IOException {
        return Announcement.parse(read(files.resolve(ANNOUNCEMENT)));
    }

    public void withdraw() throws IOException {
        Files.deleteIfExists(files.resolve(ANNOUNCEMENT));
        Files.deleteIfExists(files.resolve(SHELL_VARIABLES));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    /** Does not open the file: closing any descriptor of it would release the POSIX lock. */
    private static Object identityOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return Objects.requireNonNullElse(key, file);
    }

    private static String read(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private void write(Path file, String text) throws IOException {
        Path temporary = files.resolve("next");
        Files.deleteIfExists(temporary);
        Files.writeString(Files.createFile(temporary, OwnerOnly.file(temporary)), text);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
