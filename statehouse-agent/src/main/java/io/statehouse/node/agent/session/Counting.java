package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.totals.CallLog;
import io.statehouse.node.agent.totals.CountedCall;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.IndexedRun;
import io.statehouse.node.agent.totals.Sums;
import io.statehouse.node.agent.totals.TotalsUpdate;
import io.statehouse.node.agent.totals.WriterIndex;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.SessionSeed;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a commit's writes to the daily totals, the call log and the run index from its events and run records.
 *
 * <p>Shared keys get only adds and appends, so different runs never conflict. The conditions are on the keys of one run, and
 * keep its rank exact when a response races with its end.
 */
final class Counting {
    private static final Logger LOG = LoggerFactory.getLogger(Counting.class);

    /** The writes that a commit makes. It takes the first choice that fits the limits on a transaction. */
    private enum Detail {
        FULL,
        /** Counts calls only under their first label, and indexes no writers. */
        FIRST_LABEL,
        /** Counts calls in no group, and leaves the runs as they are. */
        UNGROUPED
    }

    private final SessionChange change;
    private final StateView view;
    private final EventKeys keys;
    private final Agent review;
    private final Map<String, String> seedLabels;
    private final Map<String, String> sessionLabels;
    private final Map<String, TouchedRun> runs = new LinkedHashMap<>();
    private final List<CountedCall> calls = new ArrayList<>();
    private final Map<Key, JsonBytes> writers = new LinkedHashMap<>();

    /** The writes and conditions to add to a commit. */
    record Addition(List<KeyOperation> operations, List<CommitCondition> conditions) {
        private static final Addition NONE = new Addition(List.of(), List.of());
    }

    private Counting(SessionChange change, @Nullable SessionSeed seed) {
        this.change = change;
        this.view = change.view();
        this.keys = change.keys();
        this.review = change.call().agent(ReservedKeys.RUN_REVIEW);
        this.seedLabels = seed == null || seed.labels() == null ? Map.of() : seed.labels();
        DocumentBuilder session = Keys.document(view, keys.session());
        this.sessionLabels =
                session == null ? seedLabels : session.object("labels").texts();
    }

    /**
     * Returns the addition to a commit. Other timelines get none, so a merge has nothing to conflict on or to count twice.
     *
     * @param events the events that the commit appends, in order
     * @param operations all operations of the commit so far
     */
    static Addition of(
            SessionChange change,
            @Nullable SessionSeed seed,
            List<NewEvent> events,
            List<KeyOperation> operations,
            int conditions) {
        MethodCall call = change.call();
        if (!call.timeline().equals(TimelineId.MAIN) || operations.isEmpty()) {
            return Addition.NONE;
        }
        Counting counting = new Counting(change, seed);
        counting.collect(events);
        for (Detail detail : Detail.values()) {
            Addition addition = counting.addition(detail);
            if (addition.operations.isEmpty()
                    || call.fits(
                            Stream.concat(operations.stream(), addition.operations.stream())
                                    .toList(),
                            conditions + addition.conditions.size())) {
                return addition;
            }
        }
        if (call.fits(operations, conditions)) {
            LOG.warn(
                    "calls left out of the daily totals, because their commit is at a transaction limit calls={}",
                    counting.calls.size());
        }
        return Addition.NONE;
    }

    private void collect(List<NewEvent> events) {
        for (KeyOperation operation : change.operations()) {
            String name = operation.key().name();
            if (name.startsWith(EventKeys.RUN_RECORD) || name.startsWith(EventKeys.RUN_SCORES)) {
                runs.computeIfAbsent(name.substring(name.lastIndexOf('/') + 1), TouchedRun::new).isChanged = true;
            }
        }
        for (int offset = 0; offset < events.size(); offset++) {
            NewEvent content = events.get(offset);
            DocumentBuilder event = content.withReadablePayload(change);
            if (DuplicateCalls.isCounted(change, event.object("payload").text("key"), content)) {
                continue;
            }
            WriterIndex.keysOf(review, event)
                    .forEach(key -> writers.put(key, WriterIndex.entry(change.sessionId(), event)));
            String runId = event.object("payload").text("run");
            TouchedRun run = runId.isEmpty() ? null : runs.computeIfAbsent(EventKeys.hash(runId), TouchedRun::new);
            CountedCall call = WrappedCalls.isWrapped(change, event, events)
                    ? null
                    : CountedCall.of(event, offset, Group.counted(run == null ? sessionLabels : run.labels));
            if (call != null) {
                calls.add(call);
            }
            if (run != null) {
                run.add(event, call);
            }
        }
    }

    private Addition addition(Detail detail) {
        TotalsUpdate totals = new TotalsUpdate(review);
        List<CountedCall> counted = switch (detail) {
            case FULL -> calls;
            case FIRST_LABEL -> calls.stream().map(CountedCall::withFirstLabel).toList();
            case UNGROUPED -> calls.stream().map(CountedCall::ungrouped).toList();
        };
        totals.addCalls(new CallLog.Item(
                change.sessionId(), change.call().nowMillis(view), Keys.version(view, keys.events()), counted));
        Addition addition = new Addition(new ArrayList<>(), new ArrayList<>());
        if (detail != Detail.UNGROUPED) {
            runs.values().forEach(run -> run.write(totals, addition));
        }
        if (detail == Detail.FULL) {
            writers.forEach((key, entry) -> addition.operations.add(new KeyOperation.Put(key, entry)));
        }
        addition.operations.addAll(totals.operations());
        return addition;
    }

    /** A run that the commit changes or records events of. */
    private final class TouchedRun {
        private final String hash;

        /** The record after the commit. A summarizer may call a model before the run has one. */
        private final @Nullable StoredRun record;

        private final Map<String, String> labels = new LinkedHashMap<>(sessionLabels);
        private final Sums added = new Sums();
        private final Set<String> tools = new LinkedHashSet<>();
        private boolean isChanged;

        TouchedRun(String hash) {
            this.hash = hash;
            DocumentBuilder document = change.documentAfter(keys.run(hash));
            this.record = document == null ? null : StoredRun.withoutSession(document);
            if (record != null) {
                labels.putAll(record.labels());
            } else {
                DocumentBuilder early = Keys.document(view, keys.earlyLabels(hash));
                labels.putAll(early == null ? seedLabels : early.texts());
            }
        }

        void add(DocumentBuilder event, @Nullable CountedCall call) {
            String tool = Group.counted(event.object("metadata").text("tool_name"));
            if (tool != null) {
                tools.add(tool);
            }
            if (call != null) {
                added.add(call.sums());
            }
        }

        void write(TotalsUpdate totals, Addition addition) {
            RunTally tally = RunTally.read(view, keys, hash);
            addition.operations.addAll(tally.add(keys.runTally(hash), added, tools));
            if (record == null) {
                // Clients send a run's labels with a request, but not with its response.
                if (!labels.isEmpty() && !Keys.hasValue(view, keys.earlyLabels(hash))) {
                    addition.operations.add(new KeyOperation.Put(
                            keys.earlyLabels(hash), JsonWriter.write(SessionDocuments.labels(Group.counted(labels)))));
                }
            } else if (isChanged || added.cost().signum() != 0) {
                watch(keys.run(hash), addition);
                if (isChanged || record.status() != RunStatus.RUNNING) {
                    index(record, tally, totals, addition);
                }
            }
        }

        private void index(StoredRun run, RunTally tally, TotalsUpdate totals, Addition addition) {
            String position = run.position(change.sessionId());
            IndexedRun before = IndexedRun.find(view, review, position);
            if (before == null && !run.isOn(change.call())) {
                // A merge brought the run from another timeline.
                return;
            }
            watch(review.key(IndexedRun.BY_TIME + position), addition);
            if (run.status() != RunStatus.RUNNING) {
                watch(keys.runTally(hash), addition);
            }
            Map<String, String> counted = Group.counted(labels);
            List<String> tags = new ArrayList<>();
            counted.forEach((name, value) -> tags.add(IndexedRun.labelTag(name, value)));
            if (counted.size() < labels.size()) {
                tags.add(IndexedRun.MORE_LABELS);
            }
            if (change.documentAfter(keys.runScores(hash)) != null) {
                tags.add(IndexedRun.SCORED);
            }
            Sums sums = Sums.total(List.of(tally.sums(), added));
            var after = new IndexedRun(
                    position,
                    change.sessionId(),
                    run.status(),
                    IndexedRun.costRank(sums.pricedCost()),
                    IndexedRun.costRank(sums.estimatedCost()),
                    run.activeMillis(0),
                    tags);
            totals.replaceRun(before, after, run.agent(), counted);
        }

        private void watch(Key key, Addition addition) {
            addition.conditions.add(Keys.unchanged(key, view.find(key)));
        }
    }
}
