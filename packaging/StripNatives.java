import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Deletes native libraries from jars, in place: {@code java StripNatives.java KEEP JAR...}.
 *
 * <p>A library stays if the regular expression KEEP is found in its file name. Other entries are copied unchanged, so the
 * result is reproducible.
 */
final class StripNatives {
    private static final Pattern LIBRARY = Pattern.compile("\\.(so|jnilib|dylib|dll)$");

    private StripNatives() {}

    public static void main(String[] arguments) throws IOException {
        Pattern keep = Pattern.compile(arguments[0]);
        for (String jar : List.of(arguments).subList(1, arguments.length)) {
            try (FileSystem entries = FileSystems.newFileSystem(Path.of(jar));
                    Stream<Path> files = Files.walk(entries.getPath("/"))) {
                for (Path file : files.toList()) {
                    String name = String.valueOf(file.getFileName());
                    if (LIBRARY.matcher(name).find() && !keep.matcher(name).find()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }
}
