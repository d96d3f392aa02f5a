import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the patched Ratis that statehouse-raft contains. Maven runs it as a source file, so the build needs only a JDK.
 *
 * <p>Usage: {@code java PatchRatis.java STEP PATCHES JARS OUTPUT}. The step {@code sources} applies each unified diff in PATCHES
 * to the sources jars in JARS and writes the patched files. The step {@code classes} unpacks all other classes from the binary jars.
 */
final class PatchRatis {
    private static final String TARGET = "+++ b/";
    private static final Pattern HUNK = Pattern.compile("@@ -(\\d+)(?:,(\\d+))? \\+\\d+(?:,(\\d+))? @@.*");
    private static final String NOTICE = "/* Modified by the Statehouse project. */ ";

    private PatchRatis() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, List<String>> patches = readPatches(Path.of(arguments[1]));
        Path jars = Path.of(arguments[2]);
        Path output = Files.createDirectories(Path.of(arguments[3]));
        switch (arguments[0]) {
            case "sources" -> writeSources(patches, jars, output);
            case "classes" -> unpackClasses(patches.keySet(), jars, output);
            default -> throw new IllegalArgumentException("unknown step: " + arguments[0]);
        }
    }

    /** Returns the hunks of each patch by the path of its source file. */
    private static Map<String, List<String>> readPatches(Path directory) throws IOException {
        Map<String, List<String>> patches = new TreeMap<>();
        for (Path file : filesIn(directory)) {
            List<String> lines = Files.readAllLines(file).stream()
                    .dropWhile(line -> !line.startsWith(TARGET))
                    .toList();
            require(lines.size() > 1, file + " is not a unified diff");
            String target = lines.get(0).substring(TARGET.length()).split("\t", -1)[0];
            require(patches.put(target, lines.subList(1, lines.size())) == null, target + " has two patches");
        }
        return patches;
    }

    private static void writeSources(Map<String, List<String>> patches, Path jars, Path output) throws IOException {
        for (Path old : filesIn(output)) {
            if (!patches.containsKey(name(output, old))) {
                Files.delete(old);
            }
        }
        for (var patch : patches.entrySet()) {
            List<String> lines = apply(patch.getKey(), readSource(jars, patch.getKey()), patch.getValue());
            lines.set(0, NOTICE + lines.get(0));
            Path file = output.resolve(patch.getKey());
            // An unchanged file keeps its timestamp, so that Maven does not recompile the module.
            if (!Files.exists(file) || !Files.readAllLines(file).equals(lines)) {
                Files.createDirectories(file.getParent());
                Files.write(file, lines);
            }
        }
    }

    private static List<String> readSource(Path jars, String name) throws IOException {
        for (Path jar : filesIn(jars)) {
            try (var content = FileSystems.newFileSystem(jar)) {
                if (Files.exists(content.getPath(name))) {
                    return Files.readAllLines(content.getPath(name));
                }
            }
        }
        throw new IllegalStateException("no jar in " + jars + " contains " + name);
    }

    /** Applies the hunks at exactly their line numbers, without the fuzzy matching of patch(1). */
    private static List<String> apply(String name, List<String> source, List<String> diff) {
        List<String> result = new ArrayList<>();
        int next = 0;
        for (var lines = diff.iterator(); lines.hasNext(); ) {
            String header = lines.next();
            String failure = "the patch does not apply to " + name + " at " + header;
            Matcher hunk = HUNK.matcher(header);
            require(hunk.matches(), failure);
            int start = Integer.parseInt(hunk.group(1)) - 1;
            int end = start + count(hunk.group(2));
            require(next <= start && start < end && end <= source.size(), failure);
            result.addAll(source.subList(next, start));
            int resultEnd = result.size() + count(hunk.group(3));
            for (next = start; next < end || result.size() < resultEnd; ) {
                require(lines.hasNext(), failure);
                String line = lines.next();
                String text = line.isEmpty() ? "" : line.substring(1);
                if (!line.startsWith("+")) {
                    require(next < end && source.get(next++).equals(text), failure + ", line: " + text);
                }
                if (!line.startsWith("-")) {
                    result.add(text);
                }
            }
            require(result.size() == resultEnd, failure);
        }
        result.addAll(source.subList(next, source.size()));
        return result;
    }

    private static int count(String lines) {
        return lines == null ? 1 : Integer.parseInt(lines);
    }

    private static void unpackClasses(Set<String> patched, Path jars, Path output) throws IOException {
        for (Path jar : filesIn(jars)) {
            if (jar.toString().endsWith("-sources.jar")) {
                continue;
            }
            try (var content = FileSystems.newFileSystem(jar)) {
                Path root = content.getPath("/");
                for (Path entry : filesIn(root)) {
                    String name = name(root, entry);
                    String source = name.replaceFirst("(\\$.*)?\\.class$", ".java");
                    if (!name.startsWith("META-INF/") && !patched.contains(source)) {
                        copyIfChanged(entry, output.resolve(name));
                    }
                }
            }
        }
    }

    private static void copyIfChanged(Path from, Path to) throws IOException {
        if (!Files.exists(to) || Files.mismatch(from, to) >= 0) {
            Files.createDirectories(to.getParent());
            Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String name(Path root, Path file) {
        return root.relativize(file).toString().replace('\\', '/');
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }
}
