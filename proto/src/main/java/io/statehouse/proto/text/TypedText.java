package io.statehouse.proto.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Recovers this process's arguments and environment variables as UTF-8.
 *
 * <p>Java decodes them according to the locale. Without one (cron, systemd, many containers) it replaces every
 * non-ASCII character, and no flag changes that. Linux exposes the original bytes, and other systems have no such
 * locales.
 */
public final class TypedText {
    private static final Path PROCESS = Path.of("/proc/self");

    private TypedText() {}

    /**
     * Returns the arguments of the main class, decoded as UTF-8.
     *
     * @throws IllegalArgumentException if one of them is not UTF-8
     */
    public static String[] arguments(String... decoded) {
        return arguments(PROCESS.resolve("cmdline"), decoded);
    }

    static String[] arguments(Path commandLine, String... decoded) {
        String[] texts = decoded.clone();
        if (List.of(decoded).stream().allMatch(TypedText::isAscii)) {
            return texts;
        }
        List<byte[]> given = parts(commandLine);
        int before = given.size() - decoded.length;
        for (int i = 0; i < decoded.length; i++) {
            texts[i] = before < 0
                    ? intact(decoded[i], "argument " + (i + 1))
                    : text(given.get(before + i), "argument " + (i + 1));
        }
        return texts;
    }

    /**
     * Returns the environment, with the variables that start with {@code STATEHOUSE_} decoded as UTF-8.
     *
     * @throws IllegalArgumentException if one of those is not UTF-8
     */
    public static Map<String, String> environment(Map<String, String> decoded) {
        return environment(PROCESS.resolve("environ"), decoded);
    }

    static Map<String, String> environment(Path file, Map<String, String> decoded) {
        List<Map.Entry<String, String>> unclear = decoded.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("STATEHOUSE_") && !isAscii(entry.getValue()))
                .toList();
        if (unclear.isEmpty()) {
            return decoded;
        }
        Map<String, String> texts = new HashMap<>(decoded);
        List<byte[]> given = parts(file);
        for (Map.Entry<String, String> entry : unclear) {
            String name = entry.getKey();
            byte[] start = (name + "=").getBytes(StandardCharsets.UTF_8);
            texts.put(
                    name,
                    given.stream()
                            .filter(variable -> Arrays.mismatch(variable, start) == start.length)
                            .map(variable -> text(variable, name).substring(start.length))
                            .findFirst()
                            .orElseGet(() -> intact(entry.getValue(), name)));
        }
        return texts;
    }

    /** Rejects text with a replacement character, the only sign of damage when the original bytes are unavailable. */
    private static String intact(String text, String what) {
        if (text.indexOf('\uFFFD') >= 0) {
            throw refused(what);
        }
        return text;
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(letter -> letter < 0x80);
    }

    private static String text(byte[] bytes, String what) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw refused(what);
        }
    }

    private static IllegalArgumentException refused(String what) {
        return new IllegalArgumentException(what + " is not UTF-8 text; use a terminal or editor that writes UTF-8");
    }

    /** Returns the NUL-terminated parts of a file, or an empty list if it cannot be read. */
    private static List<byte[]> parts(Path file) {
        try {
            // ISO 8859-1 maps each byte to one character.
            String[] parts = Files.readString(file, StandardCharsets.ISO_8859_1).split("\0", -1);
            return Arrays.stream(parts)
                    .limit(parts.length - 1)
                    .map(part -> part.getBytes(StandardCharsets.ISO_8859_1))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
