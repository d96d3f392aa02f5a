package io.statehouse.raft.disk;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.Line;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps checksums for two Ratis files that have none: {@code raft-meta} (term and vote) and {@code raft-meta.conf} (the
 * membership).
 *
 * <p>Ratis trusts whatever it reads from the first, and silently ignores the second if it is unreadable. In a watched
 * directory, each replacement of either file first writes the old and the new checksum to {@code raft-meta.sums}, and
 * only then renames the file into place. After a crash at any point the file has one of the two checksums. Any other
 * value means that it is corrupt or came from elsewhere.
 *
 * <p>The registry is static because Ratis creates the stream that replaces the files, with no reference to the member.
 */
public final class MetadataWitness {
    static final String META = "raft-meta";
    static final String CONF = "raft-meta.conf";
    static final String SUMS = "raft-meta.sums";

    private static final String KIND = "statehouse-sums";
    private static final int FORMAT = 1;
    private static final String ABSENT = "absent";
    private static final Set<String> WITNESSED = Set.of(META, CONF);
    private static final Map<Path, MetadataWitness> WATCHED = new ConcurrentHashMap<>();

    /** The checksums a file may have. */
    private record Sums(String before, String after) {
        boolean allow(String sum) {
            return sum.equals(before) || sum.equals(after);
        }
    }

    private final Path directory;
    private final Halt halt;

    private MetadataWitness(Path directory, Halt halt) {
        this.directory = directory;
        this.halt = halt;
    }

    /** Starts recording checksums for replacements in the directory. A failed replacement halts this replica. */
    static void watch(Path directory, Halt halt) {
        Path key = directory.toAbsolutePath().normalize();
        WATCHED.put(key, new MetadataWitness(key, halt));
    }

    static void unwatch(Path directory) {
        WATCHED.remove(directory.toAbsolutePath().normalize());
    }

    /** Rejects a directory whose files do not match their recorded checksums. */
    static void check(Path directory) {
        MetadataWitness witness = new MetadataWitness(directory, (code, reason, cause) -> {});
        try {
            Map<String, Sums> sums = witness.readSums();
            if (!sums.containsKey(META)) {
                throw refused(directory.resolve(SUMS), "it has no checksum for " + META);
            }
            for (String name : WITNESSED) {
                witness.requireWitnessed(name, sums.get(name));
            }
        } catch (UnreadableException e) {
            throw refused(directory.resolve(SUMS), e.getMessage());
        } catch (IOException e) {
            throw new StartRefusedException(
                    ExitCode.METADATA_DAMAGED,
                    "cannot read the term and vote of this member in " + directory + ": " + FileProblem.of(e),
                    e);
        }
    }

    private void requireWitnessed(String name, @Nullable Sums sums) throws IOException {
        Path file = directory.resolve(name);
        String found = sumOf(file);
        if (sums == null ? !found.equals(ABSENT) : !sums.allow(found)) {
            throw refused(
                    file,
                    "its checksum is " + found + ", but " + SUMS + " allows "
                            + (sums == null ? "no such file" : sums.before() + " or " + sums.after()));
        }
    }

    private static StartRefusedException refused(Path file, @Nullable String why) {
        return new StartRefusedException(
                ExitCode.METADATA_DAMAGED,
                file + " is damaged or from another node: " + why
                        + ". It records the term and the vote of this member; a wrong one could elect two leaders. "
                        + IdentityCheck.REPAIR);
    }

    /**
     * Renames a complete, fsynced temporary file into place and fsyncs the directory. The patched {@code
     * AtomicFileOutputStream} calls this for every file, watched or not.
     */
    public static void replace(Path temporary, Path file) throws IOException {
        MetadataWitness witness = witnessOf(file);
        if (witness == null) {
            DurableFile.rename(temporary, file);
        } else {
            witness.replaceWitnessed(temporary, file);
        }
    }

    /** Halts after a failed write of the term, vote or membership, so that no response can rely on it. */
    public static void failed(Path file, IOException cause) {
        MetadataWitness witness = witnessOf(file);
        // Ratis stops its own threads by interrupting them; no response depends on such a write.
        if (witness != null && !(cause instanceof ClosedByInterruptException)) {
            witness.halt.now(ExitCode.STORAGE_FAILED, "cannot write " + file, cause);
        }
    }

    private static @Nullable MetadataWitness witnessOf(Path file) {
        Path parent = file.toAbsolutePath().normalize().getParent();
        String name = String.valueOf(file.getFileName());
        return parent == null || !WITNESSED.contains(name) ? null : WATCHED.get(parent);
    }

    private synchronized void replaceWitnessed(Path temporary, Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        Map<String, Sums> sums = sumsWhileRunning();
        String before = sumOf(file);
        Sums witnessed = sums.get(name);
        if (witnessed == null ? !before.equals(ABSENT) : !witnessed.allow(before)) {
            IOException changed = new IOException(file + " changed on disk since it was written");
            halt.now(ExitCode.METADATA_DAMAGED, "cannot replace " + file, changed);
            throw changed;
        }
        sums.put(name, new Sums(before, sumOf(temporary)));
        DurableFile.replace(directory.resolve(SUMS), encode(sums));
        DurableFile.rename(temporary, file);
        if (before.equals(ABSENT)) {
            // Once the file has been written, its absence counts as damage.
            sums.put(name, new Sums(sumOf(file), sumOf(file)));
            DurableFile.replace(directory.resolve(SUMS), encode(sums));
        }
    }

    private Map<String, Sums> sumsWhileRunning() throws IOException {
        try {
            return readSums();
        } catch (UnreadableException e) {
            halt.now(ExitCode.METADATA_DAMAGED, directory.resolve(SUMS) + " cannot be read", e);
            throw new IOException(directory.resolve(SUMS) + " cannot be read", e);
        }
    }

    private Map<String, Sums> readSums() throws IOException, UnreadableException {
        Path file = directory.resolve(SUMS);
        Map<String, Sums> sums = new TreeMap<>();
        if (Files.exists(file)) {
            for (Line line : ChecksummedLines.parse(Files.readAllBytes(file), KIND, FORMAT)
                    .lines()) {
                sums.put(line.name(), new Sums(line.words().get(0), line.words().get(1)));
            }
        }
        return sums;
    }

    private static byte[] encode(Map<String, Sums> sums) {
        List<Line> lines = new ArrayList<>();
        sums.forEach((name, sum) -> lines.add(Line.of(name, sum.before(), sum.after())));
        return new ChecksummedLines(KIND, FORMAT, lines).toBytes();
    }

    private static String sumOf(Path file) throws IOException {
        return Files.exists(file) ? ChecksummedLines.crcOf(Files.readAllBytes(file)) : ABSENT;
    }
}
