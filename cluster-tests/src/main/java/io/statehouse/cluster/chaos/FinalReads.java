package io.statehouse.cluster.chaos;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.VerifyResult;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.chaos.scenario.HistoryMarks;
import io.statehouse.cluster.chaos.verdict.Judge;
import io.statehouse.cluster.chaos.workload.CallTally;
import io.statehouse.cluster.chaos.workload.RecordedClient;
import io.statehouse.cluster.chaos.workload.Recorder;
import io.statehouse.cluster.chaos.workload.Traffic;
import io.statehouse.cluster.chaos.workload.Workload;
import io.statehouse.cluster.check.history.HistoryLine.ReplicaSeen;
import io.statehouse.cluster.check.history.HistoryWriter;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Performs the audit after the faults are healed. The order matters: it first resolves all unknown outcomes, then reads
 * each node's state and journal, and has the node verify its store against that journal.
 */
final class FinalReads {
    private static final Duration CALL_MAX = Duration.ofSeconds(15);
    private static final int TRIES_MAX = 4;

    private final ProcessCluster cluster;
    private final HistoryWriter history;
    private final Map<String, String> nodes;
    private final Recorder recorder;

    FinalReads(ProcessCluster cluster, HistoryWriter history, Map<String, String> nodes) {
        this.cluster = cluster;
        this.history = history;
        this.nodes = nodes;
        // These calls use a throwaway tally, so that they do not count as traffic.
        this.recorder = new Recorder(history, new CallTally(), 0, Load.AUDIT);
    }

    /**
     * @param doubts the workloads' transactions with an unknown outcome
     */
    void take(Set<TxnId> doubts, Traffic traffic) {
        try (var client = clientOf(cluster.endpoints())) {
            doubts.forEach(id -> resolve(client, id));
            for (Workload workload : traffic.workloads()) {
                for (Request.Question question : workload.lastQuestions()) {
                    var _ = client.ask(question);
                }
            }
        }
        cluster.awaitCaughtUp();
        CommitTs last = lastCommit();
        askEach((node, client) -> askForState(client, traffic.workloads(), last));
        askEach((node, client) -> client.replay(node.id(), last));
        proveStores();
        traffic.finish(last);
    }

    /** Queries all nodes concurrently, because each works on its own store. */
    private void askEach(BiConsumer<NodeProcess, RecordedClient> questions) {
        cluster.nodes().parallelStream().forEach(node -> {
            try (var client = clientOf(node.api())) {
                questions.accept(node, client);
            }
        });
    }

    /** Verifies all stores at the same commit, because keys with a TTL may expire between two nodes' verifications. */
    private void proveStores() {
        Map<NodeProcess, VerifyResult> proofs = proofs();
        for (int attempt = 1; attempt < TRIES_MAX && commitsOf(proofs) > 1; attempt++) {
            proofs = proofs();
        }
        proofs.forEach((node, proof) -> {
            var at = new CommitTs(proof.verifiedTs());
            history.write(new ReplicaSeen(node.id(), at, proof.chainHash(), proof.digest()));
            if (!proof.intact()) {
                String damage = node.id() + " at commit " + proof.firstBadTs() + ": " + proof.reason();
                new HistoryMarks(history).seen(Judge.DAMAGE, damage);
            }
        });
    }

    private Map<NodeProcess, VerifyResult> proofs() {
        try (var operator = StatehouseClient.connect(cluster.endpoints())) {
            return cluster.nodes().parallelStream()
                    .collect(Collectors.toMap(
                            Function.identity(),
                            node -> operator.admin().verify(node.directApi(), 0, (verified, target) -> {})));
        }
    }

    private static long commitsOf(Map<NodeProcess, VerifyResult> proofs) {
        return proofs.values().stream()
                .mapToLong(VerifyResult::verifiedTs)
                .distinct()
                .count();
    }

    private static void resolve(RecordedClient client, TxnId id) {
        for (int attempt = 0; attempt < TRIES_MAX; attempt++) {
            if (client.resolve(id) != null) {
                return;
            }
        }
        throw new IllegalStateException("nobody knows what became of " + id.value());
    }

    private static void askForState(RecordedClient client, List<Workload> workloads, CommitTs last) {
        for (Workload workload : workloads) {
            for (Request.Question question : workload.lastQuestions()) {
                boolean isOfThePast = question.at() instanceof RequestedPoint.AtCommit;
                Response answer = client.ask(isOfThePast ? question : question.at(new RequestedPoint.AtLeast(last)));
                if (!(answer instanceof Response.Seen)) {
                    throw new IllegalStateException("no answer to " + question + ": " + answer);
                }
            }
        }
    }

    private CommitTs lastCommit() {
        return new CommitTs(cluster.nodes().stream()
                .map(cluster::status)
                .map(status -> Objects.requireNonNull(status, "a node does not answer"))
                .mapToLong(status -> status.appliedCommitTs())
                .max()
                .orElseThrow());
    }

    private RecordedClient clientOf(String endpoints) {
        return new RecordedClient(recorder, nodes, ClientOptions.of(endpoints).callTimeout(CALL_MAX));
    }
}
