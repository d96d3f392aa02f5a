package io.statehouse.node.expiry;

import io.statehouse.statemachine.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kinds of keys that expire one by one, because many conversations share their agent. */
enum EntryRule {
    APPROVAL("request/"),
    ADK_HEAD(NumberedLogs.ADK_HEADS),
    PYDANTIC_RECORD(""),
    PYDANTIC_INDEX(""),
    CHECKPOINT_INDEX("t/"),
    METADATA_INDEX("m/");

    /** A commit takes no further key once it has this many operations or conditions. */
    private static final int SIZE_MAX = 500;

    private final String prefix;

    EntryRule(String prefix) {
        this.prefix = prefix;
    }

    String prefix() {
        return prefix;
    }

    /** Returns the next commit that deletes expired keys among these of one agent, or null if there are none. */
    @Nullable
    Removal plan(IdleState state, List<Key> keys) {
        if (Markers.of(state, keys.getFirst().agent()).isExempt()) {
            return null;
        }
        Removal removal = new Removal(state);
        for (Key key : keys) {
            if (removal.size() < SIZE_MAX && state.has(key) && state.isIdle(key)) {
                add(state, key, removal);
            }
        }
        return removal.isEmpty() ? null : removal;
    }

    private void add(IdleState state, Key key, Removal removal) {
        switch (this) {
            case APPROVAL -> IdleSessions.planApproval(state, key.name().substring(prefix.length()), removal);
            case ADK_HEAD -> NumberedLogs.planAdkHead(state, key, removal);
            case PYDANTIC_RECORD -> PydanticKeys.planRecord(state, key, removal);
            case PYDANTIC_INDEX -> {
                if (PydanticKeys.isStale(state, key)) {
                    removal.deleteUnchanged(key);
                }
            }
            case CHECKPOINT_INDEX, METADATA_INDEX -> {
                if (LangGraphKeys.isStale(state, key)) {
                    removal.deleteUnchanged(key);
                }
            }
        }
    }
}
