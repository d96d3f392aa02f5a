package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.ErasureReceipt.Anchor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records where each target of an erasure first matched, and finds the targets again from those places in a backup. */
public final class Anchors {
    private final ErasureScope scope;
    private final Map<Integer, Anchor> operations = new TreeMap<>();
    private final Map<Integer, Anchor> reads = new TreeMap<>();

    Anchors(ErasureScope scope, List<Anchor> known) {
        this.scope = scope;
        known.forEach(anchor -> (anchor.isRead() ? reads : operations).put(anchor.target(), anchor));
    }

    /**
     * Returns the part of an erasure's scope that a backup mentions.
     *
     * @param last the backup's last commit
     * @throws IllegalArgumentException if the erasure belongs to a different history
     */
    public static ErasureScope scopeOf(
            ErasureReceipt receipt, CommitTs last, Function<CommitTs, JournalRecord> journal) {
        List<ErasureTarget> targets = new ArrayList<>();
        Set<Integer> found = new HashSet<>();
        for (Anchor anchor : receipt.anchors()) {
            if (!anchor.commitTs().isAfter(last) && found.add(anchor.target())) {
                ErasureTarget target = targetAt(anchor, journal.apply(anchor.commitTs()), receipt.number());
                if (target != null) {
                    targets.add(target);
                }
            }
        }
        return new ErasureScope(
                receipt.request().namespace(), targets, receipt.request().withNames());
    }

    private static @Nullable ErasureTarget targetAt(Anchor anchor, JournalRecord record, long number) {
        List<KeyEvent> events = record.commit().events();
        if (!HexFormat.of().formatHex(record.chainHash()).equals(anchor.chainHash())
                || (!anchor.isRead() && anchor.position() >= events.size())) {
            throw new IllegalArgumentException("erasure " + number + " refers to a commit " + anchor.commitTs()
                    + " that differs from the backup's; use the list of the cluster that the backup was taken from");
        }
        if (!anchor.isRead()) {
            KeyEvent event = events.get(anchor.position());
            return targetOf(anchor, event.key(), event.version());
        }
        // If an erasure below feature level 12 has shifted the positions, this one may hold an unrelated key.
        int index = record.originalReads() == anchor.reads()
                ? record.readPositions().indexOf(anchor.position())
                : -1;
        return index < 0
                ? null
                : targetOf(anchor, record.commit().readSet().get(index).key(), 0);
    }

    /** Returns null if the backup no longer has the name. */
    private static @Nullable ErasureTarget targetOf(Anchor anchor, Key key, long version) {
        String agent = key.agent().id();
        String prefix = key.name()
                .substring(0, Math.min(anchor.prefixLength(), key.name().length()));
        return switch (anchor.kind()) {
            case NAMESPACE -> ErasureTarget.namespace();
            case AGENT -> ErasureTarget.agent(agent);
            case PREFIX -> prefix.isEmpty() ? null : ErasureTarget.prefix(agent, prefix);
            case LIST -> prefix.isEmpty() ? null : ErasureTarget.list(agent, prefix);
            case VERSION -> ErasureTarget.version(key, version, anchor.commitTs());
            case KEY -> ErasureTarget.key(agent, key.name());
            case PAST -> ErasureTarget.past(agent, key.name()).sparing(anchor.sparedVersion());
        };
    }

    /** Returns the anchors at operations, followed by those at reads that precede their target's first operation. */
    List<Anchor> all() {
        List<Anchor> all = new ArrayList<>(operations.values());
        reads.values().stream()
                .filter(read -> isFirst(read.commitTs(), operations.get(read.target())))
                .forEach(all::add);
        return all;
    }

    void addOperation(JournalRecord record, int position) {
        KeyEvent event = record.commit().events().get(position);
        for (int target : scope.covering(event.key(), event.version())) {
            add(operations, target, record, position, 0);
        }
    }

    /** Adds a read whose key's name is erased. A key can be read before it is written, and without ever being written. */
    void addRead(JournalRecord record, Key key, int originalPosition) {
        for (int target : scope.covering(key, 0)) {
            if (scope.targets().get(target).isWholeHistory()) {
                add(reads, target, record, originalPosition, record.originalReads());
            }
        }
    }

    private void add(Map<Integer, Anchor> anchors, int index, JournalRecord record, int position, int readSetSize) {
        CommitTs at = record.commit().commitTs();
        if (isFirst(at, anchors.get(index))) {
            ErasureTarget target = scope.targets().get(index);
            boolean hasPrefix = target.kind() == ErasureTarget.Kind.PREFIX || target.kind() == ErasureTarget.Kind.LIST;
            int prefixLength = hasPrefix ? target.name().length() : 0;
            String chainHash = HexFormat.of().formatHex(record.chainHash());
            anchors.put(
                    index,
                    new Anchor(
                            index,
                            target.kind(),
                            at,
                            chainHash,
                            position,
                            prefixLength,
                            target.version(),
                            readSetSize));
        }
    }

    private static boolean isFirst(CommitTs at, @Nullable Anchor known) {
        return known == null || known.commitTs().isAfter(at);
    }
}
