package io.statehouse.cli.output;

import io.statehouse.proto.text.Printable;
import java.util.regex.Pattern;

/** Writes a name as one word of bash: people paste the commands that messages advise, and agents choose the names in them. */
public final class ShellWord {
    /** Other shells take a word that begins with = for the path of a program. */
    private static final Pattern PLAIN = Pattern.compile("(?!=)[A-Za-z0-9_./:=@%+,-]+");

    private ShellWord() {}

    public static String of(String name) {
        if (PLAIN.matcher(name).matches()) {
            return name;
        }
        if (Printable.of(name).equals(name)) {
            return "'" + name.replace("'", "'\\''") + "'";
        }
        // These quotes read the escapes back that stand for what cannot be seen.
        return "$'" + Printable.of(name.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
