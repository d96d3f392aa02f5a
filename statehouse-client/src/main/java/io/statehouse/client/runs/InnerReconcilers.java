package io.statehouse.client.runs;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Lends the {@code reconcile} of a guarded function to the tool whose claim it has shared.
 *
 * <p>The tool {@code pay} claims {@code pay/A} and calls the function {@code pay}, and the process dies. The next attempt meets the
 * unknown outcome before it enters the tool, so it must find the function among those that the process has declared.
 */
final class InnerReconcilers {
    private static final Set<GuardedFunction<?, ?>> FUNCTIONS = Collections.newSetFromMap(new WeakHashMap<>());

    private InnerReconcilers() {}

    static synchronized void add(GuardedFunction<?, ?> function) {
        FUNCTIONS.add(function);
    }

    /**
     * Returns a tool's guard, with the function's {@code reconcile} if it has none. A wrong finding would repeat the effect, so an
     * earlier attempt must have called the function with the same arguments, and only one declaration may match.
     */
    static Guard complete(Guard guard, ToolCall call, Arguments validated) {
        if (guard.reconcile != null || guard.key == null) {
            return guard;
        }
        var arguments = new ToolArguments(validated.json());
        List<Guard> matching = named(call.tool).stream()
                .filter(inner -> inner.settings().isSameStore(call.run.settings)
                        && call.hasCalledFunction(inner.settings().agent(), validated.json()))
                .map(OwnedGuard::guard)
                .filter(inner -> OwnedGuard.canShareKey(
                        guard, inner, arguments, call.run.ownership().info()))
                .distinct()
                .toList();
        return matching.size() == 1 ? guard.withClaimOf(matching.get(0)) : guard;
    }

    private static synchronized List<OwnedGuard> named(String name) {
        return FUNCTIONS.stream()
                .filter(function -> function.name.equals(name))
                .map(function -> function.owner)
                .toList();
    }
}
