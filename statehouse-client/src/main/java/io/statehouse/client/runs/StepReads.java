package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the key versions that a step reads, in order and without duplicates. Thread-safe. */
final class StepReads implements RunHooks.Scope {
    private record Version(StateKey key, long version, int timeline) {}

    /**
     * The reads in the form of an event's payload and in that of a commit's read set.
     *
     * @param asOf the earliest snapshot that was read
     */
    record Snapshot(List<JsonObject> listed, List<JsonObject> readSet, long asOf) {
        static final Snapshot NONE = new Snapshot(List.of(), List.of(), 0);
    }

    private final Map<Version, RunHooks.ObservedRead> reads = new LinkedHashMap<>();

    @Override
    public synchronized void observe(RunHooks.ObservedRead read) {
        reads.putIfAbsent(new Version(read.key(), read.version(), read.timeline()), read);
    }

    /** Removes and returns the reads so far. */
    Snapshot take() {
        List<RunHooks.ObservedRead> taken;
        synchronized (this) {
            taken = List.copyOf(reads.values());
            reads.clear();
        }
        Map<Integer, String> timelines = new HashMap<>();
        List<JsonObject> listed = new ArrayList<>();
        List<JsonObject> readSet = new ArrayList<>();
        for (RunHooks.ObservedRead read : taken) {
            JsonObject place = Trees.object(
                    "namespace", read.key().namespace(), "key", read.key().key(), "version", read.version());
            readSet.add(Trees.with(place.deepCopy(), "agent_id", read.key().agentId(), "timeline", read.timeline()));
            if (read.timeline() != 0) {
                place.addProperty("timeline", timelines.computeIfAbsent(read.timeline(), number -> timelineName(read)));
            }
            listed.add(Trees.with(place, "agent", read.key().agentId()));
        }
        long asOf = taken.stream()
                .mapToLong(RunHooks.ObservedRead::readTs)
                .filter(ts -> ts > 0)
                .min()
                .orElse(0);
        return new Snapshot(listed, readSet, asOf);
    }

    /** A failed lookup must not keep a tool's outcome from being recorded. */
    private static String timelineName(RunHooks.ObservedRead read) {
        try {
            return read.timelineName().get();
        } catch (StatehouseException failure) {
            return "";
        }
    }
}
