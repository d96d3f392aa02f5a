package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import org.jspecify.annotations.Nullable;

/** One change of one key that a transaction asks for. */
public sealed interface KeyOperation {
    Key key();

    /** The {@link FeatureLevel} from which on the log may hold it. */
    int featureLevel();

    /** The value that it carries; null when there is none. */
    default @Nullable JsonBytes value() {
        return null;
    }

    /** How many bytes of JSON it carries. */
    default long valueBytes() {
        JsonBytes value = value();
        return value == null ? 0 : value.length();
    }

    /** The value that it has in parts, and does not carry; null when there is none. */
    default @Nullable LargeValue largeValue() {
        JsonBytes value = value();
        return value != null && value.isInParts() ? value.parts() : null;
    }

    /** How long the key holds what it gets. */
    default Lifetime lifetime() {
        return new Lifetime.Unbounded();
    }

    /** Whether it only takes values away: that is allowed where there is no room for more. */
    default boolean isDelete() {
        return false;
    }

    /** Whether its events alone tell which version it made. */
    default boolean isDerivableFromEvents() {
        return true;
    }

    private static int levelOfParts(JsonBytes value) {
        return value.parts().parts().size() > 1 ? FeatureLevel.LARGE_VALUES : FeatureLevel.ANY_VALUE_IN_PARTS;
    }

    /** One whose effect depends on what the store holds when it is applied: only the events say what it did. */
    sealed interface Computed extends KeyOperation {}

    /** Gives the key a value. */
    record Put(Key key, JsonBytes value, Lifetime lifetime) implements KeyOperation {
        public Put(Key key, JsonBytes value) {
            this(key, value, new Lifetime.Unbounded());
        }

        /** With a time to live; 0 = until it is written again. */
        public Put(Key key, JsonBytes value, long ttlMillis) {
            this(key, value, ttlMillis == 0 ? new Lifetime.Unbounded() : new Lifetime.Lasting(ttlMillis));
        }

        @Override
        public int featureLevel() {
            return value.isInParts() ? levelOfParts(value) : FeatureLevel.FIRST;
        }
    }

    /**
     * Gives the key's list its next item.
     *
     * <p>The item becomes a key of its own, named after this key and the item's number, which apply counts from 1 without a
     * gap. This key's version and value are the number of the last one, so an append costs the same however long the list is.
     * A write to this key by other means takes a number away.
     */
    record Append(Key key, JsonBytes value, Lifetime lifetime) implements Computed {
        /** As many as the largest number has, so that the order of names is that of numbers. */
        private static final int DIGITS = 19;

        /** How many bytes longer an item's name is than its list's. */
        public static final int ITEM_NAME_BYTES = 1 + DIGITS;

        public Append(Key key, JsonBytes value) {
            this(key, value, new Lifetime.Unbounded());
        }

        /** The key of an item of a list. */
        public static Key item(Key list, long number) {
            String digits = Long.toString(number);
            return list.agent().key(list.name() + "/" + "0".repeat(DIGITS - digits.length()) + digits);
        }

        @Override
        public int featureLevel() {
            return value.isInParts() ? FeatureLevel.ANY_VALUE_IN_PARTS : FeatureLevel.EDITS;
        }
    }

    /** Changes the value that the key holds, or an empty object where it holds none. Its deadline stays. */
    record Edit(Key key, Change change, JsonBytes argument) implements Computed {
        @Override
        public int featureLevel() {
            return FeatureLevel.EDITS;
        }

        @Override
        public long valueBytes() {
            return argument.length();
        }
    }

    /** How an edit makes a new value of the old one. */
    enum Change {
        /** The argument is a number, or an object of numbers at any depth: each is added, exactly, to what is at its place. */
        ADD,
        /** The argument is a JSON Merge Patch, RFC 7396. */
        MERGE_PATCH,
        /** The argument is a JSON Patch, RFC 6902. */
        JSON_PATCH
    }

    /** Gives the key a value if it holds none; else it is skipped and makes no version. */
    record PutIfAbsent(Key key, JsonBytes value, Lifetime lifetime) implements Computed {
        @Override
        public int featureLevel() {
            return value.isInParts() ? levelOfParts(value) : FeatureLevel.PUTS_IF_ABSENT;
        }

        @Override
        public boolean isDerivableFromEvents() {
            return false;
        }
    }

    /** Gives the value that the key holds another deadline, by a version with the same value; skipped where it holds none. */
    record Touch(Key key, Lifetime lifetime) implements Computed {
        @Override
        public int featureLevel() {
            return FeatureLevel.TOUCHES;
        }

        @Override
        public boolean isDerivableFromEvents() {
            return false;
        }
    }

    /**
     * Takes the values away that the agent's keys hold whose names begin so; with an empty prefix all of the agent's.
     *
     * <p>Each becomes a delete of its key. A key that holds no value gets no version.
     */
    record DeletePrefix(Agent agent, String prefix) implements Computed {
        /** A key of the agent that is named like the prefix, and without a name when that is empty. */
        @Override
        public Key key() {
            return agent.key(prefix);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.PREFIX_DELETES;
        }

        @Override
        public boolean isDerivableFromEvents() {
            return false;
        }

        @Override
        public boolean isDelete() {
            return true;
        }
    }

    /** Takes the key's value away; a delete of a key without one makes a version too. */
    record Delete(Key key) implements KeyOperation {
        @Override
        public int featureLevel() {
            return FeatureLevel.FIRST;
        }

        @Override
        public boolean isDelete() {
            return true;
        }
    }
}
