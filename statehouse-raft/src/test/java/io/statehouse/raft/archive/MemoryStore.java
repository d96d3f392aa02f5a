package io.statehouse.raft.archive;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** A store in memory, with a clock that the test sets. */
final class MemoryStore implements ObjectStore {
    static final String CLUSTER = "3b9cb6c4-0000-8000-8000-000000000000";

    long nowMillis;
    int listings;

    private final NavigableMap<String, Listed> objects = new ConcurrentSkipListMap<>();
    private final Map<String, byte[]> contents = new ConcurrentHashMap<>();

    ClusterArchive archive() {
        return new ClusterArchive(this, ArchiveKeys.NONE, CLUSTER);
    }

    /** Returns the names below a prefix of the cluster. */
    List<String> names(String prefix) {
        return list(CLUSTER + "/" + prefix, "", Integer.MAX_VALUE).stream()
                .map(object -> object.name().substring(CLUSTER.length() + 1))
                .toList();
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void put(String name, byte[] bytes) {
        objects.put(name, new Listed(name, bytes.length, nowMillis));
        contents.put(name, bytes);
    }

    @Override
    public byte @Nullable [] get(String name) {
        return contents.get(name);
    }

    @Override
    public List<Listed> list(String prefix, String after, int max) {
        listings++;
        return objects.tailMap(after.compareTo(prefix) > 0 ? after : prefix, false).values().stream()
                .takeWhile(object -> object.name().startsWith(prefix))
                .limit(max)
                .toList();
    }

    @Override
    public void delete(String name) {
        objects.remove(name);
        contents.remove(name);
    }
}
