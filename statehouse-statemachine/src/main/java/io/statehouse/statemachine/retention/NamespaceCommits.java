package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.KeyVersions;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lookups with which retention walks the commits of a namespace. */
final class NamespaceCommits {
    private NamespaceCommits() {}

    /** Returns the range of {@link Table#NAMESPACE_EVENTS} that lists the commits after one. */
    static KeyRange after(byte[] namespace, CommitTs at) {
        return KeyRange.ofPrefix(namespace).startingAt(KeyCodec.ofListed(namespace, at.next()));
    }

    /** Returns the versions that a journal row made in the namespace; the commit may have written to others too. */
    static List<CreatedVersion> versions(byte[] namespace, byte[] journalRow) {
        return JournalCodec.decodeVersions(journalRow).stream()
                .filter(made ->
                        Arrays.equals(namespace, KeyCodec.ofNamespace(made.key().agent())))
                .toList();
    }

    /** Returns the commit that made the oldest version to keep as of {@code made}; null if the key has no older ones. */
    static @Nullable CommitTs oldestKept(CreatedVersion made, long keepVersions, CommitTs at, Rows rows) {
        long oldest = made.version() - keepVersions + 1;
        if (oldest <= 1) {
            return null;
        }
        try (KeyVersions versions = new KeyVersions(rows, at)) {
            Row row = versions.ofVersion(KeyCodec.ofKey(made.key()), oldest);
            return row == null ? null : KeyCodec.commitTsOfVersion(row.key());
        }
    }
}
