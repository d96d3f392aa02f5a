package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {
    @TempDir
    Path root;

    @Test
    void listingIsInLexicographicOrderFromAnyCursor() throws IOException {
        var store = new DirectoryStore(root);
        List<String> names = List.of("a-b", "a-c/d", "a/a", "a/b-c", "a/b/c", "a0", "b/a/a", "b0");
        for (String name : names) {
            store.put(name, new byte[name.length()]);
        }
        Files.writeString(root.resolve(".DS_Store"), "not an object");

        for (String after : Stream.concat(names.stream(), Stream.of("", "a", "a/", "a/b", "a/b0", "b/", "c"))
                .toList()) {
            for (String prefix : List.of("", "a/", "b/a/", "c/")) {
                for (int max : List.of(1, 3, 1_000)) {
                    assertThat(store.list(prefix, after, max))
                            .as(prefix + " after " + after)
                            .allMatch(object -> object.bytes() == object.name().length())
                            .extracting(ObjectStore.Listed::name)
                            .isEqualTo(names.stream()
                                    .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
                                    .limit(max)
                                    .toList());
                }
            }
        }
    }

    @Test
    void createNeverReplacesAnObject() throws IOException {
        var store = new DirectoryStore(root);

        store.create("a/b", new byte[] {1});
        store.create("a/b", new byte[] {2});

        assertThat(store.get("a/b")).containsExactly(1);
        assertThat(root.resolve(".tmp")).isEmptyDirectory();
    }

    @Test
    void deletedObjectsAndAbandonedUploadsLeaveNothingBehind() throws IOException {
        Path temporary = Files.createDirectory(root.resolve(".tmp"));
        Files.setLastModifiedTime(Files.createFile(temporary.resolve("crashed")), FileTime.fromMillis(0));
        Path inFlight = Files.createFile(temporary.resolve("in-flight"));
        var store = new DirectoryStore(root);

        store.put("a/b/c", new byte[] {1});
        store.put("a/b/c", new byte[] {2});
        assertThat(store.get("a/b/c")).containsExactly(2);
        store.delete("a/b/c");
        store.delete("a/b/c");

        assertThat(store.get("a/b/c")).isNull();
        try (Stream<Path> left = Files.walk(root)) {
            assertThat(left).containsExactly(root, temporary, inFlight);
        }
        assertThatThrownBy(() -> store.get("a/../b")).isInstanceOf(IllegalArgumentException.class);
    }
}
