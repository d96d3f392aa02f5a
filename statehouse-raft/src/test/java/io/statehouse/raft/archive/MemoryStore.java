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
    boolean isVersioned;

    /** When each object was deleted that the store still keeps as a noncurrent version. */
    final Map<String, Long> noncurrent = new ConcurrentHashMap<>();

    /** Runs once, before the next conditional write. */
    Runnable beforeCreate = () -> {};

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
    public void create(String name, byte[] bytes) {
        Runnable hook = beforeCreate;
        beforeCreate = () -> {};
        hook.run();
        if (!objects.containsKey(name)) {
            put(name, bytes);
        }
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
        if (contents.remove(name) != null && isVersioned) {
            noncurrent.put(name, nowMillis);
        }
    }

    @Override
    public boolean isVersioned(String probe) {
        return isVersioned;
    }

    /** Returns one name per page. */
    @Override
    public Retained retained(String prefix, String after) {
        return noncurrent.entrySet().stream()
                .filter(object ->
                        object.getKey().startsWith(prefix) && object.getKey().compareTo(after) > 0)
                .min(Map.Entry.comparingByKey())
                .map(object -> new Retained(object.getValue(), object.getKey()))
                .orElse(Retained.NONE);
    }
}
