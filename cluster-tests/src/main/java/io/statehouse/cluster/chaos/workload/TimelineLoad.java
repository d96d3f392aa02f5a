package io.statehouse.cluster.chaos.workload;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.check.agent.TimelineChecker;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.proto.v1.CompareTimelineRequest;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.DeleteTimelineRequest;
import io.statehouse.proto.v1.MergeChoice;
import io.statehouse.proto.v1.MergeTimelineRequest;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc.TimelineServiceBlockingStub;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.KeyOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * W15: each process repeatedly creates a branch, writes to it while all processes write to its parent, and then reads,
 * compares, merges and deletes it.
 *
 * <p>Reads and writes use the Java client. Operations on a whole branch use the bare stub with explicit ids, so that
 * they can be retried and their outcomes resolved.
 */
public final class TimelineLoad extends Workload {
    private static final Duration CALL_MAX = Duration.ofSeconds(2);
    private static final int KEYS = 6;
    private static final int WRITES_MAX = 4;
    private static final int PARENT_PERCENT = 40;
    private static final int LOOK_PERCENT = 30;
    private static final int MERGE_PERCENT = 80;
    private static final int AGAIN_PERCENT = 30;
    private static final int TRIES_MAX = 3;
    private static final Agent TRUNK = TimelineChecker.TRUNK;

    private final AtomicLong branches = new AtomicLong();
    private final AtomicLong values = new AtomicLong();

    public TimelineLoad() {
        super(Load.TIMELINES, "timelines", 2);
    }

    @Override
    void prepare(Desk desk) {
        List<KeyOperation> puts = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            puts.add(put(key));
        }
        var _ = desk.commit(puts);
    }

    private static String key(int number) {
        return "key-" + number % KEYS;
    }

    private KeyOperation put(int key) {
        return Words.put(TRUNK.key(key(key)), values.incrementAndGet());
    }

    @Override
    Actor hire(Desk desk) {
        return new Author(desk);
    }

    @Override
    public List<Request.Question> lastQuestions() {
        return List.of(new Request.Scan(TRUNK, "", RequestedPoint.LATEST));
    }

    /**
     * An open branch.
     *
     * @param there a client bound to the branch
     * @param unwritten the keys still to be written on it
     */
    private record Branch(String name, int number, StatehouseClient there, Deque<String> unwritten) {}

    /** An actor that works on one branch at a time. */
    private final class Author implements Actor {
        private final Desk desk;
        private @Nullable Branch branch;

        Author(Desk desk) {
            this.desk = desk;
        }

        @Override
        public void act() {
            Branch now = branch;
            if (now == null) {
                branch = fork();
            } else if (desk.chance(PARENT_PERCENT)) {
                var _ = desk.commit(List.of(put(desk.random().nextInt(KEYS))));
            } else if (desk.chance(LOOK_PERCENT)) {
                look(now);
            } else if (now.unwritten().isEmpty()) {
                end(now);
                branch = null;
            } else {
                write(now, now.unwritten().remove());
            }
        }

        /** Creates a branch, or returns null if its creation was not confirmed. */
        private @Nullable Branch fork() {
            String name = "branch-" + branches.incrementAndGet();
            TxnId id = desk.client().newId();
            Response answer = change(id, "timeline.create", Map.of("timeline", name), () -> {
                var made = stub().createTimeline(CreateTimelineRequest.newBuilder()
                        .setNamespace(Agent.DEFAULT_NAMESPACE)
                        .setName(name)
                        .setTxnId(id.value())
                        .build());
                return Map.of("commit_ts", made.getCommitTs(), "number", made.getNumber());
            });
            if (!(answer instanceof Response.Answered answered)) {
                return null;
            }
            int number = Math.toIntExact(JsonMembers.parse(answered.json()).number("number"));
            try {
                return new Branch(name, number, desk.anyClient().plain().onTimeline(name), someKeys());
            } catch (StatehouseException e) {
                // Abandon the branch, because no node confirmed it in time.
                return null;
            }
        }

        private Deque<String> someKeys() {
            Deque<String> keys = new ArrayDeque<>();
            int first = desk.random().nextInt(KEYS);
            int count = 1 + desk.random().nextInt(WRITES_MAX);
            for (int number = first; number < first + count; number++) {
                keys.add(key(number));
            }
            return keys;
        }

        private void write(Branch on, String key) {
            TxnId id = desk.client().newId();
            long value = values.incrementAndGet();
            var commit = Commit.builder()
                    .id(id.value())
                    .put(TRUNK.id(), key, Json.of(value))
                    .build();
            var _ = change(
                    id,
                    "timeline.put",
                    Map.of("timeline", on.name(), "key", key, "value", value),
                    () -> Map.of("commit_ts", on.there().commit(commit).commitTs()));
        }

        private void look(Branch at) {
            ask(
                    "timeline.scan",
                    at,
                    () -> at.there().scan(Range.of(TRUNK.id())).stream()
                            .map(entry -> Map.<String, Object>of("key", entry.key(), "value", entry.require()))
                            .toList());
        }

        private void compare(Branch one) {
            var request = CompareTimelineRequest.newBuilder()
                    .setNamespace(Agent.DEFAULT_NAMESPACE)
                    .setNumber(one.number())
                    .build();
            ask(
                    "timeline.compare",
                    one,
                    () -> stub().compareTimeline(request).getKeysList().stream()
                            .map(key -> Map.<String, Object>of("key", key.getKey()))
                            .toList());
        }

        private void end(Branch done) {
            look(done);
            compare(done);
            if (desk.chance(MERGE_PERCENT)) {
                boolean isMerged =
                        merge(done, MergeChoice.MERGE_CHOICE_REFUSE) || merge(done, MergeChoice.MERGE_CHOICE_THEIRS);
                if (isMerged && desk.chance(AGAIN_PERCENT)) {
                    // A second merge must find nothing left to merge.
                    var _ = merge(done, MergeChoice.MERGE_CHOICE_THEIRS);
                }
            }
            TxnId id = desk.client().newId();
            var _ = change(id, "timeline.delete", Map.of("timeline", done.name()), () -> {
                var deleted = stub().deleteTimeline(DeleteTimelineRequest.newBuilder()
                        .setNamespace(Agent.DEFAULT_NAMESPACE)
                        .setNumber(done.number())
                        .setTxnId(id.value())
                        .build());
                return Map.of("commit_ts", deleted.getCommitTs());
            });
        }

        /**
         * Merges, retrying with the same id until there is a response. Returns whether the merge certainly succeeded.
         */
        private boolean merge(Branch done, MergeChoice conflicts) {
            TxnId id = desk.client().newId();
            var request = MergeTimelineRequest.newBuilder()
                    .setNamespace(Agent.DEFAULT_NAMESPACE)
                    .setNumber(done.number())
                    .setConflicts(conflicts)
                    .setTxnId(id.value())
                    .build();
            var params = Map.of("timeline", done.name(), "conflicts", conflicts.name());
            Response answer = null;
            for (int attempt = 0; attempt < TRIES_MAX && answer == null; attempt++) {
                answer = change(id, "timeline.merge", params, () -> {
                    var merged = stub().mergeTimeline(request);
                    return Map.of("commit_ts", merged.getCommitTs(), "keys", merged.getKeys());
                });
            }
            return answer instanceof Response.Answered;
        }

        private @Nullable Response change(
                TxnId id, String method, Map<String, ?> params, Supplier<Map<String, ?>> call) {
            return record(new Request.Execute(id, method, json(params)), call);
        }

        private void ask(String method, Branch about, Supplier<List<Map<String, Object>>> rows) {
            var params = json(Map.of("timeline", about.name()));
            var _ = record(new Request.Query(method, params), () -> Map.of("rows", rows.get()));
        }

        private @Nullable Response record(Request request, Supplier<Map<String, ?>> call) {
            return desk.record(request, () -> new Response.Answered(json(call.get())));
        }

        private static JsonBytes json(Map<String, ?> members) {
            return Words.known(Json.of(members));
        }

        private TimelineServiceBlockingStub stub() {
            return desk.stub(TimelineServiceGrpc::newBlockingStub, CALL_MAX);
        }
    }
}
