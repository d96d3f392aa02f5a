package io.statehouse.cli.input;

import io.statehouse.client.Json;
import io.statehouse.proto.file.TypedPath;
import io.statehouse.proto.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Reads a command's input from a file, or from stdin for {@code -}. */
public final class InputText {
    /** Exceeds the maximum size of a value. */
    public static final int BYTES_MAX = 65 << 20;

    /**
     * Exceeds the size of the largest transaction, and of one without large values whose characters are all escaped.
     */
    public static final int LINE_BYTES_MAX = 272 << 20;

    private InputText() {}

    public static String read(String fileOrDash, InputStream stdin) throws IOException {
        if (fileOrDash.equals("-")) {
            return TextInput.read(stdin, "stdin", BYTES_MAX);
        }
        return TextInput.read(file(fileOrDash), BYTES_MAX);
    }

    /** Returns the path of an input file, and rejects a directory. */
    public static Path file(String name) {
        Path file = path(name);
        if (Files.isDirectory(file)) {
            throw new UsageError(file + " is a directory, not a file");
        }
        return file;
    }

    /** Reads a JSON argument, given as a literal, as {@code -} for stdin, or as {@code @FILE}. */
    public static Json argument(String value, InputStream stdin) throws IOException {
        if (value.equals("-") || value.startsWith("@")) {
            return json(value.startsWith("@") ? value.substring(1) : value, stdin);
        }
        try {
            return Json.parse(value);
        } catch (IllegalArgumentException e) {
            throw new UsageError(e.getMessage() + "; a JSON string needs quotes, as in '\"some text\"'", e);
        }
    }

    /** Reads an input that holds one JSON value and nothing else. */
    public static Json json(String fileOrDash, InputStream stdin) throws IOException {
        String name = fileOrDash.equals("-") ? "stdin" : fileOrDash;
        String text = read(fileOrDash, stdin);
        if (text.isBlank()) {
            throw new UsageError(name + " is empty");
        }
        try {
            return Json.parse(text.strip());
        } catch (IllegalArgumentException e) {
            throw new UsageError(name + " is " + e.getMessage(), e);
        }
    }

    public static Path path(String file) {
        try {
            return TypedPath.of(file);
        } catch (InvalidPathException e) {
            throw new UsageError(
                    "'" + file + "' is not a valid file name in the locale's encoding, "
                            + System.getProperty("sun.jnu.encoding") + "; use a UTF-8 locale: LC_ALL=C.UTF-8",
                    e);
        }
    }
}
