package io.statehouse.raft.archive;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.statemachine.StoreFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and writes the objects of one cluster, which are all below its id. Names in this class are relative to that. Thread-safe. */
public final class ClusterArchive {
    static final String DRILLS = "drills/";

    /** Markers of the commit up to which the data of erasures has expired. */
    static final String EXPIRED = "expired/";

    private static final int PAGE = 1_000;
    private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{16}");

    private final ObjectStore store;
    private final ArchiveKeys keys;
    private final String clusterId;
    private final Schedule.Step beforeChange;

    /** Receives the objects of a listing, and returns whether to continue. */
    interface Visitor {
        boolean visit(ObjectStore.Listed object) throws IOException;
    }

    interface Decoder<T> {
        T decode(byte[] contents) throws IOException;
    }

    /** A log object with its stored size. */
    public record ListedLog(LogName name, long bytes) {}

    public ClusterArchive(ObjectStore store, ArchiveKeys keys, String clusterId) {
        this(store, keys, clusterId, () -> {});
    }

    private ClusterArchive(ObjectStore store, ArchiveKeys keys, String clusterId, Schedule.Step beforeChange) {
        this.store = store;
        this.keys = keys;
        this.clusterId = clusterId;
        this.beforeChange = beforeChange;
    }

    /** Returns a view that runs a check before each write and delete. */
    ClusterArchive guardedBy(Schedule.Step check) {
        return new ClusterArchive(store, keys, clusterId, check);
    }

    /** Returns the ids of the clusters in a store, with one request for each top-level name. */
    public static List<String> clustersIn(ObjectStore store) throws IOException {
        List<String> ids = new ArrayList<>();
        for (var next = store.list("", "", 1); !next.isEmpty(); ) {
            String name = next.getFirst().name();
            int slash = name.indexOf('/');
            if (slash > 0 && isClusterId(name.substring(0, slash))) {
                ids.add(name.substring(0, slash));
            }
            // '0' is the character after '/', so this skips the whole directory.
            next = list(store, "", slash < 0 ? name : name.substring(0, slash) + "0", 1);
        }
        return ids;
    }

    /** Checks the order of a page, on which the end of every listing depends. */
    private static List<ObjectStore.Listed> list(ObjectStore store, String prefix, String after, int max)
            throws IOException {
        List<ObjectStore.Listed> page = store.list(prefix, after, max);
        String previous = after;
        for (ObjectStore.Listed object : page) {
            if (object.name().compareTo(previous) <= 0) {
                throw new IOException(store.location() + " does not list objects in order: it returned " + object.name()
                        + " after " + previous + "; use a server that implements ListObjectsV2");
            }
            previous = object.name();
        }
        return page;
    }

    public static boolean isClusterId(String text) {
        return CLUSTER_ID.matcher(text).matches();
    }

    public String clusterId() {
        return clusterId;
    }

    ArchiveKeys keys() {
        return keys;
    }

    /** Returns the name relative to the archive's URL. */
    public String fullName(Object name) {
        return clusterId + "/" + name;
    }

    /** Returns the bases, oldest first. */
    public List<BaseName> bases() throws IOException {
        return List.copyOf(baseTimes().keySet());
    }

    /** Returns when each base was written, by the store's clock. */
    NavigableMap<BaseName, Long> baseTimes() throws IOException {
        NavigableMap<BaseName, Long> bases = new TreeMap<>();
        forEach(BaseName.PREFIX, "", object -> {
            BaseName name = BaseName.parse(object.name());
            if (name != null) {
                bases.put(name, object.modifiedMillis());
            }
            return true;
        });
        return bases;
    }

    /** Lists the log objects that have an entry after an index. */
    public void listLog(long afterIndex, Consumer<ListedLog> listener) throws IOException {
        forEach(LogName.PREFIX, LogName.endingAt(afterIndex + 1), object -> {
            LogName name = LogName.parse(object.name());
            if (name != null) {
                listener.accept(new ListedLog(name, object.bytes()));
            }
            return true;
        });
    }

    public Manifest manifest(BaseName base) throws IOException {
        return read(base.toString(), Manifest::decode);
    }

    /** Returns the stored size of each piece, by name. */
    Map<String, Long> pieceSizes() throws IOException {
        Map<String, Long> stored = new HashMap<>();
        forEach(Manifest.Piece.PREFIX, "", object -> {
            stored.put(object.name(), object.bytes());
            return true;
        });
        return stored;
    }

    public byte[] piece(Manifest.Piece piece) throws IOException {
        try {
            return readPiece(piece);
        } catch (BadObjectException e) {
            throw new BadObjectException(e, "if the cluster is running, statehousectl archive base --full repairs it");
        }
    }

    private byte[] readPiece(Manifest.Piece piece) throws IOException {
        return read(piece.name(), contents -> {
            if (contents.length != piece.bytes()) {
                throw new IOException("it has " + contents.length + " bytes instead of " + piece.bytes());
            }
            return contents;
        });
    }

    /** Downloads and verifies a log object. It stays compressed until {@link #decode}. */
    public byte[] download(LogName name) throws IOException {
        return read(name.toString(), contents -> contents);
    }

    public LogObject decode(LogName name, byte[] downloaded) throws BadObjectException {
        return decode(name.toString(), downloaded, contents -> LogObject.decode(name, contents));
    }

    <T> T read(String name, Decoder<T> decoder) throws IOException {
        byte[] contents = find(name);
        if (contents == null) {
            throw new BadObjectException(BadObjectException.Kind.MISSING, fullName(name), "is missing");
        }
        return decode(name, contents, decoder);
    }

    /** Returns an object's verified contents, or null if it does not exist. */
    byte @Nullable [] find(String name) throws IOException {
        byte[] object = store.get(fullName(name));
        return object == null ? null : ObjectFormat.open(fullName(name), object, keys);
    }

    private <T> T decode(String name, byte[] contents, Decoder<T> decoder) throws BadObjectException {
        try {
            return decoder.decode(contents);
        } catch (IOException | IllegalArgumentException | StoreFailedException e) {
            throw new BadObjectException(fullName(name), "cannot be decoded: " + FileProblem.of(e));
        }
    }

    /** Uploads an object with the first key. */
    void write(String name, byte[] contents, RandomGenerator random) throws IOException {
        byte[] object = ObjectFormat.seal(fullName(name), contents, keys.writer(), random);
        beforeChange.run();
        store.put(fullName(name), object);
    }

    /** Uploads an unencrypted object unless it exists. */
    void create(String name, byte[] contents) throws IOException {
        beforeChange.run();
        store.create(fullName(name), ObjectFormat.seal(fullName(name), contents));
    }

    /** Records that a drill has passed. */
    public void recordDrill(long wallMillis) throws IOException {
        writeMarker(DRILLS, wallMillis);
    }

    /** Returns when a drill last passed, or 0. */
    public long lastDrillMillis() throws IOException {
        return lastMarker(DRILLS);
    }

    /** Writes an object whose only information is the number in its name. */
    void writeMarker(String prefix, long number) throws IOException {
        writeMarker(prefix + Mark.sortable(number));
    }

    void writeMarker(String name) throws IOException {
        beforeChange.run();
        store.put(fullName(name), ObjectFormat.seal(fullName(name), new byte[0]));
    }

    long lastMarker(String prefix) throws IOException {
        NavigableMap<Long, Long> markers = markers(prefix);
        return markers.isEmpty() ? 0 : markers.lastKey();
    }

    void deleteOldMarkers(String prefix, int kept) throws IOException {
        List<Long> numbers = List.copyOf(markers(prefix).keySet());
        for (long number : numbers.subList(0, Math.max(0, numbers.size() - kept))) {
            delete(prefix + Mark.sortable(number));
        }
    }

    /** Returns the number of each marker, and when it was written by the store's clock. */
    NavigableMap<Long, Long> markers(String prefix) throws IOException {
        NavigableMap<Long, Long> numbers = new TreeMap<>();
        forEach(prefix, "", object -> {
            String number = object.name().substring(prefix.length());
            if (NUMBER.matcher(number).matches()) {
                numbers.put(Long.parseLong(number), object.modifiedMillis());
            }
            return true;
        });
        return numbers;
    }

    void delete(String name) throws IOException {
        beforeChange.run();
        store.delete(fullName(name));
    }

    boolean isVersioned() throws IOException {
        beforeChange.run();
        return store.isVersioned(fullName(Notices.PREFIX + "probe"));
    }

    /** Returns the earliest deletion of an object that the store still keeps, as {@link ObjectStore.Retained#oldestMillis} does. */
    long oldestRetainedMillis(String prefix) throws IOException {
        long oldest = Long.MAX_VALUE;
        String after = "";
        do {
            ObjectStore.Retained page = store.retained(fullName(prefix), after);
            oldest = Math.min(oldest, page.oldestMillis());
            after = page.next();
        } while (!after.isEmpty());
        return oldest;
    }

    /** Visits the objects with a prefix whose names are greater than {@code after}, in order. */
    void forEach(String prefix, String after, Visitor visitor) throws IOException {
        String cursor = after.isEmpty() ? "" : fullName(after);
        while (true) {
            List<ObjectStore.Listed> page = list(store, fullName(prefix), cursor, PAGE);
            for (ObjectStore.Listed object : page) {
                String name = object.name().substring(clusterId.length() + 1);
                if (!visitor.visit(new ObjectStore.Listed(name, object.bytes(), object.modifiedMillis()))) {
                    return;
                }
            }
            if (page.size() < PAGE) {
                return;
            }
            cursor = page.getLast().name();
        }
    }
}
