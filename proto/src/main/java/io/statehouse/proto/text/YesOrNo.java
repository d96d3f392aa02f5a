package io.statehouse.proto.text;

import java.util.Locale;
import java.util.Optional;

/** Parses the common words for true and false, ignoring case. */
public final class YesOrNo {
    private YesOrNo() {}

    /** Returns the boolean for a word, or empty if the word is not recognized. */
    public static Optional<Boolean> of(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1", "t", "y" -> Optional.of(true);
            case "false", "no", "off", "0", "f", "n" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
