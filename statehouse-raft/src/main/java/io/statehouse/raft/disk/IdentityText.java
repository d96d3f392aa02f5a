package io.statehouse.raft.disk;

import io.statehouse.raft.disk.ChecksummedLines.Line;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import io.statehouse.statemachine.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The text encoding of an identity, used both in its file and on the wire. */
final class IdentityText {
    static final int FORMAT = 1;

    private static final String KIND = "statehouse-identity";
    private static final String NODE = "node";
    private static final String INCARNATION = "incarnation";
    private static final String STATE = "state";
    private static final String CLUSTER = "cluster";
    private static final String FOUNDER = "founder";
    private static final String EXPECTS = "expects";
    private static final String SEED = "seed";
    private static final int SEED_WORDS = 3;

    /**
     * A node's response to an identity request.
     *
     * @param expected the founding members that the node is configured with
     */
    record Response(NodeIdentity identity, SortedSet<String> expected) {}

    private IdentityText() {}

    static byte[] encode(NodeIdentity identity, Set<String> expected) {
        List<Line> lines = new ArrayList<>();
        lines.add(Line.of(NODE, identity.nodeId()));
        lines.add(Line.of(INCARNATION, identity.incarnation()));
        lines.add(Line.of(STATE, identity.state()));
        if (identity.clusterId() != null) {
            lines.add(Line.of(CLUSTER, identity.clusterId()));
        }
        identity.founders().forEach((id, incarnation) -> lines.add(Line.of(FOUNDER, id, incarnation)));
        SeedBackup seed = identity.seed();
        if (seed != null) {
            lines.add(Line.of(
                    SEED, seed.backup(), seed.position().term(), seed.position().index()));
        }
        for (String id : new TreeSet<>(expected)) {
            lines.add(Line.of(EXPECTS, id));
        }
        return new ChecksummedLines(KIND, FORMAT, lines).toBytes();
    }

    static Response decode(byte[] bytes) throws UnreadableException {
        ChecksummedLines sealed = ChecksummedLines.parse(bytes, KIND, FORMAT);
        try {
            SortedMap<String, UUID> founders = new TreeMap<>();
            SortedSet<String> expected = new TreeSet<>();
            for (Line line : sealed.lines()) {
                if (line.name().equals(FOUNDER)) {
                    founders.put(
                            line.words().get(0), UUID.fromString(line.words().get(1)));
                } else if (line.name().equals(EXPECTS)) {
                    expected.add(line.words().get(0));
                }
            }
            UUID cluster = sealed.find(CLUSTER) == null ? null : UUID.fromString(sealed.word(CLUSTER));
            NodeIdentity identity = new NodeIdentity(
                    cluster,
                    sealed.word(NODE),
                    UUID.fromString(sealed.word(INCARNATION)),
                    NodeIdentity.State.valueOf(sealed.word(STATE)),
                    founders,
                    seed(sealed.find(SEED)));
            return new Response(identity, expected);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new UnreadableException("it contradicts itself: " + e.getMessage(), false);
        }
    }

    private static @Nullable SeedBackup seed(@Nullable List<String> words) {
        if (words == null) {
            return null;
        }
        if (words.size() != SEED_WORDS) {
            throw new IllegalArgumentException("a seed of " + words.size() + " words");
        }
        return new SeedBackup(
                words.get(0), new LogPosition(Long.parseLong(words.get(1)), Long.parseLong(words.get(2))));
    }
}
