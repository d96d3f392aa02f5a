package io.statehouse.langgraph4j;

import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.LabelErasure;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.langgraph4j.SavedThread.Found;
import io.statehouse.langgraph4j.SavedThread.Known;
import io.statehouse.memory.AgentNames;
import io.statehouse.memory.GuardedCommits;
import io.statehouse.memory.Items;
import io.statehouse.memory.Runs;
import io.statehouse.memory.Runs.Run;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Predicate;
import org.bsc.langgraph4j.CompiledGraph;
import org.bsc.langgraph4j.GraphDefinition;
import org.bsc.langgraph4j.RunnableConfig;
import org.bsc.langgraph4j.checkpoint.BaseCheckpointSaver;
import org.bsc.langgraph4j.checkpoint.Checkpoint;
import org.bsc.langgraph4j.serializer.StateSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A LangGraph4j checkpoint saver backed by Statehouse. Each checkpoint stores only the values that are new.
 *
 * <p>If two runs write to the same graph thread concurrently, the one that loses the race fails with
 * {@link ThreadTakenOverException}.
 */
public final class StatehouseSaver implements BaseCheckpointSaver {
    private final StatehouseClient client;
    private final StateCodec codec;
    private final Runs<Known> runs = new Runs<>(known -> known.isRead() || known.isLeft());

    /**
     * Creates a saver in the client's namespace. Each graph thread is stored in the agent named by its ID.
     *
     * @param client the client, which the caller remains responsible for closing
     * @param serializer the graph's serializer, from {@code StateGraph.getStateSerializer()}
     */
    public StatehouseSaver(StatehouseClient client, StateSerializer<?> serializer) {
        this.client = client;
        this.codec = new StateCodec(serializer);
    }

    private SavedThread thread(RunnableConfig config) {
        return new SavedThread(client, codec, AgentNames.of(threadId(config)));
    }

    @Override
    public Collection<Checkpoint> list(RunnableConfig config) {
        return thread(config).all();
    }

    @Override
    public Optional<Checkpoint> get(RunnableConfig config) {
        Found found = thread(config).find(config.checkPointId());
        String threadId = threadId(config);
        // A run must not be rejected because one of its own nodes accessed the graph thread.
        boolean isOfNode = isWithinNode();
        runs.forget(
                threadId,
                run -> isOwn(run, threadId) && (isOfNode || run.known().isRead()));
        // A running graph occupies its Java thread, so this thread's earlier runs have either finished or are streams
        // that will be resumed later.
        runs.change(threadId, run -> isOwn(run, threadId), Known::left);
        runs.begin(threadId, threadId, found.known());
        return Optional.ofNullable(found.checkpoint());
    }

    private static boolean isOwn(Run<Known> run, String threadId) {
        return run.isNamed(threadId) && run.isOnThisThread();
    }

    /** Returns whether the call comes from inside a graph node rather than from the code that invokes the graph. */
    private static boolean isWithinNode() {
        String generators = CompiledGraph.class.getName() + "$";
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("next")
                        && frame.getClassName().startsWith(generators)));
    }

    /**
     * Stores a checkpoint, replacing an existing one if the configuration names it. The checkpoint becomes visible
     * atomically.
     *
     * @param config the configuration that identifies the graph thread
     * @param checkpoint the checkpoint to store
     * @return a configuration that identifies the stored checkpoint
     * @throws ThreadTakenOverException if another run has written to the thread since this run read it, or if the
     *     calling run cannot be identified
     * @throws NoSuchElementException if the configuration names a checkpoint that does not exist
     */
    @Override
    public RunnableConfig put(RunnableConfig config, Checkpoint checkpoint) {
        String threadId = threadId(config);
        if (checkpoint.getNodeId().equals(GraphDefinition.START)) {
            runs.begin(threadId, threadId, start(config, checkpoint));
        } else {
            resume(config, checkpoint);
        }
        return config.checkPointId().isPresent()
                ? config
                : RunnableConfig.builder(config)
                        .checkPointId(checkpoint.getId())
                        .build();
    }

    private Known start(RunnableConfig config, Checkpoint checkpoint) {
        String threadId = threadId(config);
        // A graph that always starts fresh does not read first, and earlier runs' writes do not affect it.
        Run<Known> read = own(threadId, run -> run.known().isRead());
        if (read != null) {
            runs.end(threadId, read);
        }
        Known known = read == null ? newest(config).known() : read.known();
        try {
            return write(config, checkpoint, known);
        } catch (StatehouseException.Refused e) {
            Found found = foundInsteadOf(config, e);
            if (found.checkpoint() != null) {
                throw ThreadTakenOverException.by(threadId, false);
            }
            // The thread was released after the read, so starting over loses no update.
            return start(config, checkpoint);
        }
    }

    private void resume(RunnableConfig config, Checkpoint checkpoint) {
        String threadId = threadId(config);
        Run<Known> run = runAt(threadId, checkpoint.getNodeId());
        Known written;
        try {
            written = write(config, checkpoint, run == null ? newest(config).known() : run.known());
        } catch (StatehouseException.Refused e) {
            boolean isReleased = foundInsteadOf(config, e).checkpoint() == null;
            if (run != null) {
                runs.end(threadId, run);
            }
            throw ThreadTakenOverException.by(threadId, isReleased);
        }
        if (run == null) {
            runs.begin(threadId, threadId, written);
        } else if (checkpoint.getNextNodeId().equals(GraphDefinition.END)) {
            // This was the run's last checkpoint.
            runs.end(threadId, run);
        } else {
            runs.goOn(threadId, run, written);
        }
    }

    /**
     * Returns the run that is storing a checkpoint for this node; null if none is known. When one Java thread reads
     * several streams alternately, this may be a left run, if the newest run expects a different node.
     */
    private @Nullable Run<Known> runAt(String threadId, String node) {
        Run<Known> newest = own(threadId, any -> true);
        if (newest != null
                && (!newest.isOnThisThread()
                        || newest.known().isRead()
                        || node.equals(newest.known().next()))) {
            return newest;
        }
        List<Run<Known>> others = runs.find(
                threadId, run -> isOwn(run, threadId) && node.equals(run.known().next()));
        return others.isEmpty() ? newest : others.get(0);
    }

    /** Returns the calling run among those that match {@code mayBe}; null if none is known. */
    private @Nullable Run<Known> own(String threadId, Predicate<Run<Known>> mayBe) {
        List<Run<Known>> possible =
                runs.find(threadId, run -> run.isNamed(threadId) && !run.known().isLeft() && mayBe.test(run));
        if (possible.size() > 1 || possible.stream().anyMatch(Run::isRefused)) {
            runs.refuse(threadId, possible);
            throw ThreadTakenOverException.unclear(threadId);
        }
        return possible.isEmpty() ? null : possible.get(0);
    }

    private Found newest(RunnableConfig config) {
        return thread(config).find(Optional.empty());
    }

    /** Returns the thread's current state after a conflict, and rethrows any other refusal. */
    private Found foundInsteadOf(RunnableConfig config, StatehouseException.Refused refusal) {
        if (refusal.code() != RefusalCode.CONFLICT) {
            throw refusal;
        }
        return newest(config);
    }

    private static long numberFor(RunnableConfig config, SavedThread thread, Known known) {
        if (config.checkPointId().isEmpty()) {
            return known.checkpoints() + 1;
        }
        long number = thread.find(config.checkPointId()).number();
        if (number == 0) {
            throw new NoSuchElementException("thread '" + thread.agent() + "' has no checkpoint "
                    + config.checkPointId().get());
        }
        return number;
    }

    private Known write(RunnableConfig config, Checkpoint checkpoint, Known before) {
        SavedThread thread = thread(config);
        long number = numberFor(config, thread, before);
        var items = new Items(before.items(), before.marks());
        Json record = CheckpointRecord.write(checkpoint, codec, items);
        Map<StateKey, Json> values = new LinkedHashMap<>();
        items.added().forEach((item, value) -> values.put(thread.item(item), value));
        Json reserved = SavedThread.headOf(before.checkpoints(), items.last());
        long newest = Math.max(number, before.checkpoints());
        long stored = new GuardedCommits(client, thread.head()).put(values, reserved, before.moment(), changes -> {
            changes.put(thread.checkpoint(number), record).put(thread.head(), SavedThread.headOf(newest, items.last()));
            // Only the newest checkpoint tells whether a step is pending.
            if (number == newest) {
                boolean isPending = !GraphDefinition.END.equals(checkpoint.getNextNodeId());
                changes.put(SavedThread.MARKER.key(thread.agent()), SavedThread.MARKER.value(isPending));
            }
        });
        return new Known(stored, newest, items.last(), items.named(), checkpoint.getNextNodeId(), false);
    }

    /**
     * Deletes all checkpoints of a graph thread. They remain in the agent's history.
     *
     * @param config the configuration that identifies the graph thread
     * @return the thread ID and the deleted checkpoints
     */
    @Override
    public Tag release(RunnableConfig config) {
        List<Checkpoint> checkpoints = thread(config).all();
        String threadId = threadId(config);
        runs.forget(threadId, run -> isOwn(run, threadId));
        GuardedCommits.delete(client, AgentNames.of(threadId), SavedThread.ALL, SavedThread.MARKER);
        return new Tag(threadId, checkpoints);
    }

    /**
     * Erases a graph thread from all history: the whole agent that stores it, and the event session of the same ID. This needs the operator role, and cannot be undone.
     *
     * @param threadId the ID
     * @param reason the reason, which is kept in the receipt and the audit log and so must not identify the person
     *     whose data is erased
     * @return the receipt
     */
    public Erasure forget(String threadId, String reason) {
        return client.erasures().forget(threadId, reason, List.of(ErasureTarget.agent(AgentNames.of(threadId))));
    }

    /**
     * Erases a user from all history: the sessions and runs with the label {@code user}, the threads with the same IDs,
     * and the user's budgets and totals. This needs the operator role, and cannot be undone. Repeat it after any failure.
     *
     * @param user the value of the label
     * @param reason the reason, which is kept in the receipts and the audit log and so must not identify the person
     * @param shared the treatment of sessions that other users share
     * @return the sessions and the receipts
     */
    public LabelErasure forgetUser(String user, String reason, LabelErasure.Shared shared) {
        return client.erasures().forgetUser(user, reason, shared, id -> ErasureTarget.agent(AgentNames.of(id)));
    }
}
