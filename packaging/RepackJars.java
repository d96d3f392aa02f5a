import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites jars in place to make the packages smaller. The result is reproducible.
 *
 * <ul>
 *   <li>{@code java RepackJars.java strip KEEP JAR...} deletes each native library whose file name does not contain the
 *       regular expression KEEP.
 *   <li>{@code java RepackJars.java store JAR...} stores the entries uncompressed.
 * </ul>
 */
final class RepackJars {
    private static final Pattern LIBRARY = Pattern.compile("\\.(so|jnilib|dylib|dll)$");

    private RepackJars() {}

    public static void main(String[] arguments) throws IOException {
        List<String> words = List.of(arguments);
        switch (words.getFirst()) {
            case "strip" -> {
                for (String jar : words.subList(2, words.size())) {
                    strip(Path.of(jar), Pattern.compile(words.get(1)));
                }
            }
            case "store" -> {
                for (String jar : words.subList(1, words.size())) {
                    store(Path.of(jar));
                }
            }
            default -> throw new IllegalArgumentException("expected strip or store, not " + words.getFirst());
        }
    }

    private static void strip(Path jar, Pattern keep) throws IOException {
        try (FileSystem entries = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(entries.getPath("/"))) {
            for (Path file : files.toList()) {
                String name = String.valueOf(file.getFileName());
                if (LIBRARY.matcher(name).find() && !keep.matcher(name).find()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void store(Path jar) throws IOException {
        Path stored = jar.resolveSibling(jar.getFileName() + ".stored");
        try (var in = new ZipFile(jar.toFile());
                var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(stored)))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                var copy = new ZipEntry(entry);
                copy.setMethod(ZipEntry.STORED);
                copy.setCompressedSize(entry.getSize());
                out.putNextEntry(copy);
                in.getInputStream(entry).transferTo(out);
            }
        }
        Files.move(stored, jar, StandardCopyOption.REPLACE_EXISTING);
    }
}
