package io.statehouse.node.agent.method;

import java.util.regex.Pattern;

/**
 * Maps the key of a tool call to the name of its record, which is the key's hash.
 *
 * <p>Erasure replaces the key in the record with an alias made of that hash. The key and the alias name the same record, so the
 * key still prevents a second run, and an operator can reconcile a listed call without knowing its key. A restore gives
 * an alias to a record that it carries without its run.
 */
public final class ToolCallKey {
    private static final String ALIAS_PREFIX = "@erased:";
    private static final String CARRIED_PREFIX = "@carried:";
    private static final Pattern ALIAS = Pattern.compile("(" + ALIAS_PREFIX + "|" + CARRIED_PREFIX + ")[0-9a-f]{64}");

    private ToolCallKey() {}

    /** Returns the name of the record and of the heartbeat of a call, given its key or its alias. */
    public static String recordName(String key) {
        return key.startsWith("@") && ALIAS.matcher(key).matches()
                ? key.substring(key.indexOf(':') + 1)
                : IdempotencyKey.hash(key);
    }

    public static String alias(String recordName) {
        return ALIAS_PREFIX + recordName;
    }

    public static String carriedAlias(String recordName) {
        return CARRIED_PREFIX + recordName;
    }

    public static boolean isCarriedAlias(String key) {
        return key.startsWith(CARRIED_PREFIX);
    }
}
