package io.statehouse.node.shipped;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A documented constant in the source file of an enum.
 *
 * @param argument the number that is passed to its constructor, or empty
 * @param comment its Javadoc, as one line of Markdown
 */
public record EnumConstant(String name, String argument, String comment) {
    private static final Pattern DOCUMENTED =
            Pattern.compile("(?ms)^ +/\\*\\*((?:[^*]|\\*(?!/))*+)\\*/\\n +([A-Z_]+)(?:\\((\\d+)\\))?[,;\\n]");

    /** Returns the constants that have a comment, in the order of the file, whose path is relative to the repository. */
    public static List<EnumConstant> allIn(String file) {
        return DOCUMENTED
                .matcher(Shipped.read(Shipped.ROOT.resolve(file)))
                .results()
                .map(found -> new EnumConstant(
                        found.group(2), found.group(3) == null ? "" : found.group(3), markdown(found.group(1))))
                .toList();
    }

    /** Returns the text of a comment as one line of Markdown. */
    public static String markdown(String javadoc) {
        return javadoc.replaceAll("\\n +\\*", "")
                .replaceAll("\\{@code ([^}]*)}", "`$1`")
                .strip();
    }
}
