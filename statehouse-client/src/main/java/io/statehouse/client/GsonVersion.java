package io.statehouse.client;

import com.google.gson.stream.JsonReader;

/** Explains the failure that an older Gson would cause, such as the one that Spring Boot 3.3 pins. */
final class GsonVersion {
    private static final boolean IS_SUPPORTED = isSupported();

    private GsonVersion() {}

    static void require() {
        if (!IS_SUPPORTED) {
            throw new IllegalStateException(
                    "the Statehouse client needs Gson 2.11 or later, but the class path has an older one;"
                            + " with Spring Boot, set the build property gson.version");
        }
    }

    private static boolean isSupported() {
        try {
            // A newer Gson further down the class path would supply the new classes, but not this method.
            var _ = JsonReader.class.getMethod("getStrictness");
            return true;
        } catch (NoSuchMethodException older) {
            return false;
        }
    }
}
