package io.statehouse.proto.agent;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** An enum whose constants are JSON strings. */
public interface Word {
    /** Returns the name of the constant. */
    String name();

    /** Returns the JSON string, which by default is the name in lower case. */
    default String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the constant for a JSON string, or null if there is none. */
    static <E extends Enum<E> & Word> @Nullable E find(Class<E> type, String word) {
        for (E constant : type.getEnumConstants()) {
            if (constant.word().equals(word)) {
                return constant;
            }
        }
        return null;
    }
}
