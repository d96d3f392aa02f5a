package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The heads of keys, including the changes in a unit that is not written yet. */
public final class PendingHeads implements KeyHeads {
    private final Rows rows;
    private final HeadCache cache;
    private final AgentChanges agentChanges;
    private int featureLevel;

    /** Saves a lookup for each new key; null = not read yet. */
    private @Nullable Boolean hasHorizon;

    public PendingHeads(Rows rows, HeadCache cache, int featureLevel) {
        this.rows = rows;
        this.cache = cache;
        this.agentChanges = new AgentChanges(rows);
        this.featureLevel = featureLevel;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    /** Records a feature level increase within the log entry. */
    public void learnFeatureLevel(int level) {
        featureLevel = level;
    }

    @Override
    public KeyHead headOf(Key key) {
        KeyHead known = cache.get(key);
        if (known != null) {
            return known;
        }
        KeyHead found = find(key);
        cache.put(key, found);
        return found;
    }

    @Override
    public @Nullable JsonBytes valueOf(Key key) {
        KeyHead head = headOf(key);
        if (!head.hasValue()) {
            return null;
        }
        JsonBytes known = cache.edited().get(key);
        if (known != null) {
            return known;
        }
        JsonBytes value = read(key, head);
        if (value != null) {
            cache.edited().keep(key, value);
        }
        return value;
    }

    private @Nullable JsonBytes read(Key key, KeyHead head) {
        // An inherited version is stored under the timeline that wrote it.
        byte[] row = KeyCodec.onTimeline(lineage(key.agent()).madeOn(head.commitTs()), KeyCodec.ofKey(key));
        byte[] place = KeyCodec.ofVersion(row, head.commitTs(), head.version());
        byte[] version = rows.get(Table.VERSIONS, place);
        StoredEntry entry = version == null ? null : EntryCodec.decode(new Row(place, version), rows);
        if (entry == null) {
            throw new StoreFailedException(
                    "the head version " + head.version() + " of a key is missing; this replica must stop");
        }
        return entry.value();
    }

    private Lineage lineage(Agent agent) {
        return Timelines.lineage(rows, agent.timeline(), agent.namespace());
    }

    @Override
    public boolean exists(TimelineId timeline, String namespace) {
        return Timelines.exists(rows, timeline, namespace);
    }

    /**
     * Skips names that ancestors added after the fork and, from feature level 10 on, inherited keys that the timeline
     * has deleted. A skipped name counts as a fraction of a probe: it costs one row read, whereas a key may need a
     * lookup in every ancestor.
     */
    @Override
    public Found keysOf(Agent agent, String prefix, int probesMax) {
        byte[] parent = KeyCodec.ofAgent(agent);
        KeyRange range = KeyRange.ofPrefix(KeyCodec.ofPrefix(parent, prefix));
        List<Key> keys = new ArrayList<>();
        int passed = 0;
        boolean isIndexed = featureLevel >= FeatureLevel.LIVE_PREFIX_DELETES;
        try (Cursor cursor = isIndexed
                ? IndexedNames.pending(rows, agent, lineage(agent), range)
                : LineageNames.ascending(rows, Table.KEYS, range, lineage(agent))) {
            while (keys.size() + passed / Limits.TIMELINE_DEPTH_MAX < probesMax && cursor.advance()) {
                Key key = agent.key(KeyCodec.lastText(cursor.key(), parent.length));
                if (KeyCodec.number(cursor.value()) == LineageNames.NEVER
                        || (isIndexed && !headOf(key).hasValue())) {
                    passed++;
                } else {
                    keys.add(key);
                }
            }
        }
        return new Found(keys, keys.size() + passed / Limits.TIMELINE_DEPTH_MAX);
    }

    @Override
    public @Nullable Change firstChangeAfter(CommitTs commitTs, Agent agent) {
        return agentChanges.first(commitTs, agent);
    }

    public AgentChanges agentChanges() {
        return agentChanges;
    }

    /** Drops all cached heads and values. Call it after rows changed other than by a commit. */
    public void forgetAll() {
        cache.clear();
        hasHorizon = null;
        agentChanges.clear();
    }

    /** Updates the cache for a commit whose rows are in the unit. */
    public void learn(CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            cache.put(event.key(), KeyHead.of(event, commit.commitTs()));
            cache.edited().follow(event);
        }
    }

    private KeyHead find(Key key) {
        byte[] row = KeyCodec.ofKey(key);
        byte[] own = rows.get(Table.HEADS, row);
        if (own != null) {
            return HeadCodec.decode(own);
        }
        KeyHead head =
                key.agent().timeline().equals(TimelineId.MAIN) ? KeyHead.NEVER : inherited(row, lineage(key.agent()));
        return head.equals(KeyHead.NEVER) && mayHaveDroppedNames() ? DroppedNames.headOf(key, rows) : head;
    }

    private boolean mayHaveDroppedNames() {
        if (hasHorizon == null) {
            hasHorizon = HorizonCodec.wasEverSet(rows);
        }
        return hasHorizon;
    }

    private KeyHead inherited(byte[] row, Lineage lineage) {
        try (LineageVersions versions =
                new LineageVersions(rows, lineage, lineage.spans().getFirst().upTo())) {
            KeyHead head = versions.newestHead(row);
            return head == null ? KeyHead.NEVER : head;
        }
    }
}
