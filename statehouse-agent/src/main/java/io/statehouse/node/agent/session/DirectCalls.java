package io.statehouse.node.agent.session;

/** Recognizes calls that were made outside any run. The clients give each of them a session and a run of its own. */
public final class DirectCalls {
    private static final String FUNCTION_SESSION_PREFIX = "statehouse-call/";
    private static final String MODEL_SESSION_PREFIX = "statehouse-model/";
    private static final String UNSERVED_ENTRY_PREFIX = "call:";

    private DirectCalls() {}

    /** Returns whether a session holds a direct call of a guarded function. */
    public static boolean isOfFunction(String sessionId) {
        return sessionId.startsWith(FUNCTION_SESSION_PREFIX);
    }

    /** Returns whether no worker continues a run. Only its caller can, by repeating the call, and it may never do so. */
    public static boolean isLeftToCaller(String sessionId, StoredRun run) {
        String entry = run.entry();
        return (isOfFunction(sessionId) || sessionId.startsWith(MODEL_SESSION_PREFIX))
                && entry != null
                && entry.startsWith(UNSERVED_ENTRY_PREFIX);
    }
}
