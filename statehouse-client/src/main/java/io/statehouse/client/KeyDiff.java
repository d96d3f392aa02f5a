package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * The change to one key in a {@link Diff}.
 *
 * @param key the key
 * @param versionBefore the version on the "before" side, or 0 if the key had no value
 * @param versionAfter the version on the "after" side, or 0 if the key has no value
 * @param patch a JSON Patch (RFC 6902) that transforms the old value (JSON null if there was none) into the new one, or
 *     null if the key was deleted
 */
public record KeyDiff(
        String key,
        long versionBefore,
        long versionAfter,
        @Nullable Json patch) {
    /** {@return whether the key was deleted} */
    public boolean isDeleted() {
        return patch == null;
    }
}
