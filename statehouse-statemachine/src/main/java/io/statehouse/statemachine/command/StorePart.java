package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import java.util.Arrays;

/**
 * Stores a part of a large value until a commit refers to it or it expires. Only commits in the same namespace can
 * refer to it. See {@link io.statehouse.statemachine.part.PartUploads}.
 *
 * @param upload names a group of parts that are sent together; empty = this part is sent alone
 * @param uploadParts the number of parts in the upload; the first part reserves space for all of them
 * @param caller the caller that is charged for the space; empty = callers are not distinguished
 */
@SuppressWarnings("ArrayRecordComponent") // compared by its content
public record StorePart(String namespace, byte[] content, String upload, int uploadParts, String caller)
        implements SystemCommand {
    /** Creates a part that is sent alone. */
    public StorePart(String namespace, byte[] content) {
        this(namespace, content, "", 0, "");
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.LARGE_VALUES;
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace) + Sizes.of(upload) + Sizes.of(caller) + content.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StorePart part
                && namespace.equals(part.namespace)
                && upload.equals(part.upload)
                && uploadParts == part.uploadParts
                && caller.equals(part.caller)
                && Arrays.equals(content, part.content);
    }

    @Override
    public int hashCode() {
        return 31 * namespace.hashCode() + Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return "StorePart[" + namespace + ", " + content.length + " bytes]";
    }
}
