package io.statehouse.statemachine;

import java.util.Comparator;

/**
 * The name of one value of one agent.
 *
 * <p>Keys are comparable only so that hash maps stay fast when a caller chooses colliding names. Rows are ordered
 * differently, by the bytes of their names.
 */
public record Key(Agent agent, String name) implements Comparable<Key> {
    private static final Comparator<Key> ORDER = Comparator.comparing(Key::name)
            .thenComparing(key -> key.agent.id())
            .thenComparing(key -> key.agent.namespace())
            .thenComparing(key -> key.agent.timeline());
    private static final int SPREAD = 0x9E3779B9;

    /** Mixes the bits, because a plain sum would collide for sequential key names of sequential agent ids. */
    @Override
    public int hashCode() {
        int hash = name.hashCode() * SPREAD;
        hash = (Integer.rotateLeft(hash, Short.SIZE) ^ agent.id().hashCode()) * SPREAD;
        return (Integer.rotateLeft(hash, Short.SIZE) ^ agent.namespace().hashCode()) * SPREAD
                + agent.timeline().id();
    }

    @Override
    public int compareTo(Key other) {
        return ORDER.compare(this, other);
    }

    /** Returns whether this key replaces, in the journal, one whose name was erased. Real names are never empty. */
    public boolean isPlaceholder() {
        return name.isEmpty();
    }
}
