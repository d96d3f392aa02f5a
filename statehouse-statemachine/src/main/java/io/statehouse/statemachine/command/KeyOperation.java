package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import org.jspecify.annotations.Nullable;

/** An operation on a key within a transaction. */
public sealed interface KeyOperation {
    Key key();

    /** Returns the lowest {@link FeatureLevel} that allows the operation in the log. */
    int featureLevel();

    /** Returns the operation's value, or null if it has none. */
    default @Nullable JsonBytes value() {
        return null;
    }

    /** Returns the size of the JSON that the operation carries inline. */
    default long valueBytes() {
        JsonBytes value = value();
        return value == null ? 0 : value.length();
    }

    /** Returns the reference to the value if it is stored in parts, or else null. */
    default @Nullable LargeValue largeValue() {
        JsonBytes value = value();
        return value != null && value.isInParts() ? value.parts() : null;
    }

    /** Returns the lifetime of the value that is written. */
    default Lifetime lifetime() {
        return new Lifetime.Unbounded();
    }

    /** Returns whether the operation only removes values, which is allowed even when there is no space for writes. */
    default boolean isDelete() {
        return false;
    }

    /** Returns whether the events alone determine the version that the operation created. */
    default boolean isDerivableFromEvents() {
        return true;
    }

    private static int levelOfParts(JsonBytes value) {
        return value.parts().parts().size() > 1 ? FeatureLevel.LARGE_VALUES : FeatureLevel.ANY_VALUE_IN_PARTS;
    }

    /** An operation whose effect depends on the state when it is applied. Only its events record the result. */
    sealed interface Computed extends KeyOperation {}

    /** Sets the value of the key. */
    record Put(Key key, JsonBytes value, Lifetime lifetime) implements KeyOperation {
        public Put(Key key, JsonBytes value) {
            this(key, value, new Lifetime.Unbounded());
        }

        /** Creates a put with a time to live; 0 = no expiry. */
        public Put(Key key, JsonBytes value, long ttlMillis) {
            this(key, value, ttlMillis == 0 ? new Lifetime.Unbounded() : new Lifetime.Lasting(ttlMillis));
        }

        @Override
        public int featureLevel() {
            return value.isInParts() ? levelOfParts(value) : FeatureLevel.FIRST;
        }
    }

    /**
     * Appends an item to the list at the key.
     *
     * <p>The item is stored under its own key, named after the list key and the item number. Apply assigns the numbers
     * from 1 without gaps. The list key's version and value are the last item number, so an append takes constant time.
     * Any other write to the list key consumes a number.
     */
    record Append(Key key, JsonBytes value, Lifetime lifetime) implements Computed {
        /** The digits of the largest long. Numbers are padded to this width so that names sort numerically. */
        private static final int DIGITS = 19;

        /** The length of the suffix that an item's name adds to the list's name. */
        public static final int ITEM_NAME_BYTES = 1 + DIGITS;

        public Append(Key key, JsonBytes value) {
            this(key, value, new Lifetime.Unbounded());
        }

        /** Returns the key of a list item. */
        public static Key item(Key list, long number) {
            String digits = Long.toString(number);
            return list.agent().key(list.name() + "/" + "0".repeat(DIGITS - digits.length()) + digits);
        }

        /** Returns the prefix of all items' names. No list is long enough to need the first digit. */
        public static String itemPrefix(String list) {
            return list + "/0";
        }

        /** Returns the name of the list if a name has the form of an item's, or else null. */
        public static @Nullable String listOf(String name) {
            int end = name.length() - ITEM_NAME_BYTES;
            boolean isItem = end > 0
                    && name.startsWith(itemPrefix(""), end)
                    && name.chars().skip(end + 1L).allMatch(digit -> digit >= '0' && digit <= '9');
            return isItem ? name.substring(0, end) : null;
        }

        @Override
        public int featureLevel() {
            return value.isInParts() ? FeatureLevel.ANY_VALUE_IN_PARTS : FeatureLevel.EDITS;
        }
    }

    /** Edits the key's current value, or an empty object if it has none. The deadline is unchanged. */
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

    /** The kind of an edit. */
    enum Change {
        /**
         * The argument is a number or a nested object of numbers. Each is added exactly to the number at the same path.
         */
        ADD,
        /** The argument is a JSON Merge Patch, RFC 7396. */
        MERGE_PATCH,
        /** The argument is a JSON Patch, RFC 6902. */
        JSON_PATCH
    }

    /** Sets the value if the key has none. Otherwise it is skipped and creates no version. */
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

    /** Changes the key's deadline by creating a version with the same value. It is skipped if the key has no value. */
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
     * Deletes the agent's keys whose names start with the prefix. An empty prefix matches all of its keys.
     *
     * <p>Each key with a value gets a delete event. Keys without a value get no new version.
     */
    record DeletePrefix(Agent agent, String prefix) implements Computed {
        /** Returns a key whose name is the prefix, which may be empty. */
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

    /** Deletes the key's value. It creates a version even if the key has no value. */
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
