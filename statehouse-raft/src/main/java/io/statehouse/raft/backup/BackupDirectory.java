package io.statehouse.raft.backup;

import io.statehouse.proto.file.BackupNames;
import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.file.StrayFiles;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An untrusted backup on disk, which is used only after it has been fully verified.
 *
 * <p>A backup is a flat directory with the database files, the metadata file {@code BACKUP}, and {@code SHA256SUMS}.
 * The latter is written last and lists every file's checksum in the format of {@code sha256sum}.
 *
 * @param sums file name → SHA-256 in hex
 * @param id the SHA-256 of the checksum list itself
 */
public record BackupDirectory(Path path, SortedMap<String, String> sums, String id, String clusterId, CommitTs at) {
    static final int FORMAT = 1;

    private static final int FILES_MAX = 1_000_000;
    private static final long TEXT_BYTES_MAX = 96L << 20;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final Pattern SUM_LINE = Pattern.compile("([0-9a-f]{64})  ([A-Za-z0-9][A-Za-z0-9._-]{0,200})");
    private static final Pattern ABOUT_LINE = Pattern.compile("([a-z_]{1,40})=([A-Za-z0-9._:-]{1,100})");

    /** Reads and verifies the whole backup. The path may be a symbolic link, but links inside it are rejected. */
    static BackupDirectory verify(Path path, long bytesMax) throws IOException {
        if (!Files.isDirectory(path)) {
            throw refused(path + " is not a directory");
        }
        byte[] list = text(path.resolve(BackupNames.SUMS));
        SortedMap<String, String> sums = sums(list);
        requireSameFiles(path, sums.keySet());
        requireSize(path, sums.keySet(), bytesMax);
        for (Map.Entry<String, String> file : sums.entrySet()) {
            requireSum(path.resolve(file.getKey()), file.getValue(), sha256Of(path.resolve(file.getKey())));
        }
        Map<String, String> about = about(text(path.resolve(BackupNames.ABOUT)));
        String id = HexFormat.of().formatHex(Sha256.of(list));
        return new BackupDirectory(path, sums, id, word(about, "cluster"), new CommitTs(number(about, "commit_ts")));
    }

    /** Copies the database files to the target, verifying their checksums again while copying. */
    void copyDatabase(Path target) throws IOException {
        for (Map.Entry<String, String> file : sums.entrySet()) {
            if (file.getKey().equals(BackupNames.ABOUT)) {
                continue;
            }
            try (OutputStream out = Files.newOutputStream(target.resolve(file.getKey()))) {
                requireSum(path.resolve(file.getKey()), file.getValue(), copy(path.resolve(file.getKey()), out));
            }
        }
    }

    private static SortedMap<String, String> sums(byte[] list) {
        SortedMap<String, String> sums = new TreeMap<>();
        for (String line : lines(list)) {
            Matcher match = SUM_LINE.matcher(line);
            if (!match.matches()) {
                throw refused(BackupNames.SUMS + " has a line that is not a checksum and a plain file name");
            }
            if (match.group(2).equals(BackupNames.SUMS) || sums.put(match.group(2), match.group(1)) != null) {
                throw refused(BackupNames.SUMS + " names " + match.group(2) + " twice, or lists itself");
            }
            if (sums.size() > FILES_MAX) {
                throw refused(BackupNames.SUMS + " names more than " + FILES_MAX + " files");
            }
        }
        if (!sums.containsKey(BackupNames.ABOUT)) {
            throw refused(BackupNames.SUMS + " does not name " + BackupNames.ABOUT);
        }
        return sums;
    }

    /** A missing or additional file, a link or a directory means that the backup was changed. Stray files are not read. */
    private static void requireSameFiles(Path path, Set<String> named) throws IOException {
        Set<String> expected = new TreeSet<>(named);
        expected.add(BackupNames.SUMS);
        try (var entries = Files.newDirectoryStream(path)) {
            for (Path entry : entries) {
                if (StrayFiles.isStray(entry)
                        && !named.contains(entry.getFileName().toString())) {
                    continue;
                }
                if (!Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                    throw refused(entry + " is not a regular file");
                }
                if (!expected.remove(entry.getFileName().toString())) {
                    throw refused(entry + " is not listed in " + BackupNames.SUMS);
                }
            }
        }
        if (!expected.isEmpty()) {
            throw refused(path + " is missing " + expected);
        }
    }

    private static void requireSize(Path path, Set<String> names, long bytesMax) throws IOException {
        long bytes = 0;
        for (String name : names) {
            bytes = Math.addExact(bytes, Files.size(path.resolve(name)));
        }
        if (bytes > bytesMax) {
            throw refused(path + " needs " + bytes + " bytes, but only " + bytesMax + " are available");
        }
    }

    private static String copy(Path file, OutputStream out) throws IOException {
        MessageDigest sha256 = Checksums.sha256();
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            for (byte[] piece = in.readNBytes(BUFFER_BYTES); piece.length > 0; piece = in.readNBytes(BUFFER_BYTES)) {
                sha256.update(piece);
                out.write(piece);
            }
        }
        return HexFormat.of().formatHex(sha256.digest());
    }

    /** Returns the file's SHA-256 in hex. */
    static String sha256Of(Path file) throws IOException {
        return copy(file, OutputStream.nullOutputStream());
    }

    private static void requireSum(Path file, String expected, String found) {
        if (!expected.equals(found)) {
            throw refused(file + " is damaged: its SHA-256 is " + found + ", not " + expected);
        }
    }

    private static Map<String, String> about(byte[] text) {
        Map<String, String> about = new TreeMap<>();
        for (String line : lines(text)) {
            Matcher match = ABOUT_LINE.matcher(line);
            if (!match.matches()) {
                throw refused(BackupNames.ABOUT + " has a line that is not NAME=VALUE");
            }
            about.put(match.group(1), match.group(2));
        }
        if (number(about, "format") != FORMAT) {
            throw refused(
                    BackupNames.ABOUT + " has format " + about.get("format") + "; this release supports " + FORMAT);
        }
        return about;
    }

    private static String word(Map<String, String> about, String name) {
        String word = about.get(name);
        if (word == null) {
            throw refused(BackupNames.ABOUT + " is missing " + name);
        }
        return word;
    }

    private static long number(Map<String, String> about, String name) {
        try {
            return Long.parseLong(word(about, name));
        } catch (NumberFormatException e) {
            throw refused(BackupNames.ABOUT + " has a non-numeric " + name);
        }
    }

    private static byte[] text(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw refused(file + " is missing or not a regular file; the backup may be incomplete");
        }
        if (Files.size(file) > TEXT_BYTES_MAX) {
            throw refused(file + " is larger than " + TEXT_BYTES_MAX + " bytes");
        }
        return Files.readAllBytes(file);
    }

    private static List<String> lines(byte[] text) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(text))
                    .toString()
                    .lines()
                    .toList();
        } catch (CharacterCodingException e) {
            throw refused("the backup contains text that is not UTF-8");
        }
    }

    static StartRefusedException refused(String message) {
        return new StartRefusedException(ExitCode.BACKUP_REFUSED, message + "; nothing was written");
    }
}
