package io.statehouse.cli.output;

import io.statehouse.proto.text.Printable;
import java.util.regex.Pattern;

/** Quotes a name as one bash word, because users paste suggested commands that contain names chosen by agents. */
public final class ShellWord {
    /** A leading = needs quotes, because other shells expand it to the path of a program. */
    private static final Pattern PLAIN = Pattern.compile("(?!=)[A-Za-z0-9_./:=@%+,-]+");

    private ShellWord() {}

    public static String of(String name) {
        if (PLAIN.matcher(name).matches()) {
            return name;
        }
        if (Printable.of(name).equals(name)) {
            return "'" + name.replace("'", "'\\''") + "'";
        }
        // Inside $'...', bash decodes the escapes of unprintable characters.
        return "$'" + Printable.of(name.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
