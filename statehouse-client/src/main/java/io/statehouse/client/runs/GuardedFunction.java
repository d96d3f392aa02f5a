package io.statehouse.client.runs;

import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A function whose every call passes its guard: in a tool, outside any run and on any thread. Obtain one from
 * {@link Recorder#guard}. Immutable and thread-safe.
 *
 * @param <A> the type of the arguments
 * @param <R> the type of the result
 */
public final class GuardedFunction<A, R> implements Function<A, R> {
    static final String UNAVAILABLE = "Already executed, but the result is unavailable: ";

    final OwnedGuard owner;
    final String name;
    private final Class<R> resultType;
    private final Body<A, R> body;
    private final Function<A, Map<String, String>> labels;

    /** The tool in which every call is made; null to use that of the calling thread. */
    private final @Nullable RunningTool tool;

    /**
     * The code with the side effect.
     *
     * @param <A> the type of the arguments
     * @param <R> the type of the result
     */
    @FunctionalInterface
    public interface Body<A, R> {
        /**
         * {@return the result} The side effect must be over when this returns.
         *
         * @param arguments the caller's arguments
         * @throws Exception if the call fails; its outcome is unknown unless the guard lists this as a safe error
         */
        R apply(A arguments) throws Exception;
    }

    GuardedFunction(OwnedGuard owner, String name, Class<R> resultType, Body<A, R> body) {
        this(owner, name, resultType, body, arguments -> Map.of(), null);
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the function's name is empty");
        }
        if (owner.guard().key == null) {
            throw new IllegalArgumentException(
                    "the guard of " + name + " has no key; use Guard.perKey or Guard.oncePerRun");
        }
        // This also refuses futures, streams and publishers, whose work would outlast the claim.
        if (resultType.getTypeParameters().length > 0 || resultType == Object.class) {
            throw new IllegalArgumentException("the result of " + name + " is a " + resultType.getName()
                    + ", which cannot be rebuilt from JSON; return a finished value, such as a record or Json");
        }
    }

    private GuardedFunction(
            OwnedGuard owner,
            String name,
            Class<R> resultType,
            Body<A, R> body,
            Function<A, Map<String, String>> labels,
            @Nullable RunningTool tool) {
        this.owner = owner;
        this.name = name;
        this.resultType = resultType;
        this.body = body;
        this.labels = labels;
        this.tool = tool;
        if (tool == null && owner.guard().reconcile != null) {
            InnerReconcilers.add(this);
        }
    }

    /**
     * {@return a function that labels its calls outside runs} A call inside a run has that run's labels.
     *
     * @param source returns the labels of a call; {@code user} names the owner of its result
     */
    public GuardedFunction<A, R> labels(Function<A, Map<String, String>> source) {
        return new GuardedFunction<>(owner, name, resultType, body, source, tool);
    }

    /**
     * {@return a function whose calls on any thread are part of the tool that this thread is running} They have the run's
     * labels and guards, and their pauses pause the run. Outside a tool, this function is returned.
     */
    public GuardedFunction<A, R> inCurrentRun() {
        RunningTool current = RunningTool.current();
        return current == null ? this : new GuardedFunction<>(owner, name, resultType, body, labels, current);
    }

    /**
     * Runs the function on this thread, unless its key has been used. The claim lasts until the function returns, even if the
     * thread is interrupted.
     *
     * @param arguments a record, a map or {@link Json} that converts to a JSON object
     * @return the function's result, or the stored and masked result of an earlier call
     * @throws RunPausedException if the call waits for an approval or a hold, or its outcome is unknown. In a tool, this stops
     *     the agent even if it is caught
     * @throws CallRefusedException if the call was rejected, conflicts with an earlier one or lacks that one's result, or if
     *     the function threw a checked safe error; an unchecked one is thrown as it is
     * @throws GuardException if the guard cannot be applied, as during a {@link Rerun} on another thread
     * @throws StatehouseException if the cluster cannot decide the call; the function was not run
     */
    @Override
    public R apply(A arguments) {
        try {
            return tool == null ? call(arguments) : RunHooks.within(tool, () -> call(arguments));
        } catch (RuntimeException failure) {
            throw failure;
        } catch (Exception checked) {
            throw new IllegalStateException(RunEvent.errorText(checked), checked);
        }
    }

    private R call(A arguments) throws Exception {
        Json json = Json.of(arguments);
        if (!Trees.of(json).isJsonObject()) {
            throw new IllegalArgumentException(
                    "the arguments of " + name + " are not a JSON object; pass a record or a map");
        }
        CallerTransaction.warnIfActive(name);
        try {
            List<R> own = new ArrayList<>();
            return FunctionCall.of(owner, name, json, () -> labels.apply(arguments))
                    .invoke(
                            () -> {
                                own.add(body.apply(arguments));
                                return stored(own.get(0));
                            },
                            content -> own.isEmpty() ? restored(content) : own.get(0));
        } catch (RuntimeException failure) {
            throw failure;
        } catch (Exception checked) {
            if (owner.guard().isSafe(checked)) {
                throw new CallRefusedException(ToolResult.Status.ERROR, RunEvent.errorText(checked), checked);
            }
            throw checked;
        }
    }

    /** Returns whether a stored text only explains why there is no result. */
    static boolean isMissing(String function, String text) {
        return text.startsWith(UNAVAILABLE) || text.startsWith(GuardedCall.unstored(function));
    }

    /** The effect has happened, so a result without a JSON form must not fail the call. */
    private Json stored(R result) {
        try {
            return ResultForms.write(result, resultType);
        } catch (RuntimeException | StackOverflowError failure) {
            Journals.warnOnce(
                    "result " + name,
                    "the result of " + name
                            + " cannot be stored, so a repeated call will throw; return a record or Json");
            return Json.of(UNAVAILABLE + "a " + resultType.getName() + " cannot be stored as JSON");
        }
    }

    @SuppressWarnings("NullAway") // A function that returned null gets null again.
    private R restored(Json content) {
        Object value = content.toJava();
        if (value instanceof String text && isMissing(name, text)) {
            throw new CallRefusedException(ToolResult.Status.REUSED, text, null);
        }
        if (resultType == Json.class) {
            return resultType.cast(content);
        }
        try {
            // A tool that held the claim has stored the result as the JSON text that its model got.
            Json stored = resultType.isRecord() && value instanceof String embedded ? Json.parse(embedded) : content;
            return value == null ? null : ResultForms.read(stored, resultType);
        } catch (RuntimeException failure) {
            throw new CallRefusedException(
                    ToolResult.Status.REUSED,
                    UNAVAILABLE + "the stored result is not a " + resultType.getName(),
                    failure);
        }
    }
}
