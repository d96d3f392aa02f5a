package io.statehouse.node.agent.compound;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.Decisions.Done;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.json.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one compound request: commits the longest prefix of its items that can share a commit.
 *
 * <p>The methods are the ordinary ones, which block on their commit. They run nested in one thread. For {@code [settle,
 * transaction, begin]}, settle runs up to its commit, which starts the next items. The commit of begin then commits all three
 * decisions, and each method continues with its share of the result. A method whose decision was left out is unwound by
 * {@link LeftOut}.
 */
public final class CompoundCall {
    private final Decisions decisions;
    private final CallContext caller;
    private final CompoundRequest request;
    private final ItemRules rules;

    /** The items up to the first that can never share the commit. */
    private final List<Item> items = new ArrayList<>();

    private final List<Part<?>> parts = new ArrayList<>();
    private final SortedMap<Integer, JsonNode> results = new TreeMap<>();
    private int added;

    /** Why the items end before those of the request, or null. */
    private @Nullable String obstacle;

    private @Nullable Done commit;
    private @Nullable ServiceException failure;

    public CompoundCall(Decisions decisions, CallContext caller, CompoundRequest request) {
        this.decisions = decisions;
        this.caller = caller;
        this.request = request;
        this.rules = new ItemRules(caller.authority().name());
        // Serial reservations take locks in an order that nested methods would break.
        if (decisions.featureLevel() < FeatureLevel.SUM_CONDITIONS) {
            obstacle = "the cluster is below feature level " + FeatureLevel.SUM_CONDITIONS;
        }
    }

    /** @param method null for a transaction */
    private record Item(String namespace, @Nullable String method, Function<MethodCall.Committer, JsonNode> body) {}

    /** Unwinds a method whose decision was not committed. Methods catch only {@link ServiceException}. */
    private static final class LeftOut extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LeftOut() {
            super(null, null, false, false);
        }
    }

    /** Returns the id of the next item, from which its method derives the ids of what it creates. */
    public TxnId nextId() {
        return new TxnId(request.txnId().value() + "/" + added);
    }

    /** Adds an authorized call of a method. */
    public void add(String name, Method method, MethodCall call, Params params) {
        add(
                rules.obstacle(name, params),
                new Item(call.namespace(), name, committer -> method.body().run(call.committedBy(committer), params)));
    }

    /** Adds a transaction, or throws if the caller may not commit it. */
    public void add(CommitTransaction transaction) {
        boolean isAudited = decisions.authorize(caller, transaction);
        var proposed = new Decisions.Step.Proposed<JsonNode>(
                transaction.operations(), transaction.conditions(), transaction.readSet(), transaction.origin());
        var decision = new Decisions.Decision<JsonNode>(
                view -> proposed, CompoundCall::versions, (done, present) -> versions(done));
        String namespace = transaction.defaultOwner();
        Decisions.Request own = commitRequest(namespace);
        add(
                isAudited ? "it must be audited" : rules.obstacle(transaction),
                new Item(namespace, null, committer -> committer.commit(own, decision)));
    }

    private void add(@Nullable String own, Item item) {
        added++;
        obstacle = obstacle == null ? own : obstacle;
        if (obstacle == null) {
            items.add(item);
        }
    }

    /** Blocks. A refusal means that nothing was applied. */
    public MethodResult run() {
        enter(0);
        if (failure != null) {
            throw Refusals.withTransactionId(request.txnId(), failure);
        }
        Done done = Objects.requireNonNull(commit);
        JsonNode result = DocumentBuilder.empty()
                .with("commit_ts", done.commitTs().value())
                .with("wall_time_ms", done.wallMillis())
                .with("results", DocumentBuilder.list(List.copyOf(results.values())))
                .toNode();
        return () -> result;
    }

    static ServiceException notShared(String why) {
        return MethodCall.ruleBroken(
                "the first item cannot share a commit, so nothing was applied; send it by itself (" + why + ")",
                "not_shared");
    }

    /** Runs the items from this one on. The innermost call commits. */
    private void enter(int index) {
        if (index == items.size()) {
            commitParts();
            return;
        }
        try {
            results.put(index, items.get(index).body.apply(new Joining(index)));
        } catch (LeftOut e) {
            return;
        } catch (ServiceException e) {
            if (parts.size() > index) {
                failedAfterCommit(index, e);
            } else {
                obstacle = e.text();
                commitParts();
            }
        }
    }

    /** Joins an item's first decision to the shared commit. Its later ones, such as a cleanup, are committed as usual. */
    private final class Joining implements MethodCall.Committer {
        private final int index;

        Joining(int index) {
            this.index = index;
        }

        @Override
        public <T> T commit(Decisions.Request own, Decisions.Decision<T> decision) {
            if (parts.size() > index) {
                return decisions.commit(own, decision);
            }
            Part<T> part =
                    new Part<>(decision, items.get(index).method, own.contents().session());
            parts.add(part);
            enter(index + 1);
            if (commit == null || !part.isCommitted()) {
                throw new LeftOut();
            }
            return part.response();
        }
    }

    private void commitParts() {
        if (items.isEmpty()) {
            failure = notShared(String.valueOf(obstacle));
            return;
        }
        List<Part<?>> all = List.copyOf(parts);
        var latest = new AtomicReference<SharedCommit>();
        var decision = new Decisions.Decision<Done>(
                view -> {
                    // Only now is it known that no earlier attempt has committed the first item, which failed in this
                    // one.
                    if (all.isEmpty()) {
                        throw notShared(String.valueOf(obstacle));
                    }
                    latest.set(new SharedCommit(decisions, view, all));
                    return Objects.requireNonNull(latest.get()).proposal();
                },
                done -> {
                    List<Done> shares = SharedResults.of(
                            done, Objects.requireNonNull(latest.get()).joined());
                    for (int index = 0; index < shares.size(); index++) {
                        all.get(index).committed(shares.get(index));
                    }
                    return done;
                },
                (done, present) -> {
                    List<Done> shares = SharedResults.recalled(done);
                    if (shares.size() > all.size()) {
                        throw TransactionRefusals.alreadyCommitted(request.txnId(), done.commitTs());
                    }
                    for (int index = 0; index < shares.size(); index++) {
                        all.get(index).recalled(shares.get(index), present);
                    }
                    return done;
                });
        List<String> methods =
                all.stream().map(Part::method).filter(Objects::nonNull).toList();
        try {
            // Every commit begins with the first item, so all attempts use the id in its namespace.
            commit = decisions.commitCompound(commitRequest(items.getFirst().namespace), decision, methods);
        } catch (ServiceException e) {
            failure = e;
        }
    }

    /**
     * A retry finds a claim whose run has been lost since. That is the last item, and its own request gets the refusal. Any
     * other error must not be taken for a refusal of the whole request.
     */
    private void failedAfterCommit(int index, ServiceException error) {
        boolean isLost = error.kind() == ErrorKind.FENCED || error.kind() == ErrorKind.RULE_BROKEN;
        if (isLost && index == 0 && items.size() == 1) {
            failure = error;
        } else if (!(isLost && index == items.size() - 1)) {
            failure = Refusals.outcomeUnknown("the items were committed, but a response failed: " + error.text());
        }
    }

    private Decisions.Request commitRequest(String namespace) {
        var contents = new Decisions.Contents(CompoundRequest.METHOD, request.hash(), null);
        return new Decisions.Request(caller, TimelineId.MAIN, namespace, request.txnId(), contents);
    }

    private static JsonNode versions(Done done) {
        return DocumentBuilder.empty()
                .with(
                        "versions",
                        DocumentBuilder.list(done.versions().stream()
                                .<JsonNode>map(version -> new JsonNode.JsonNumber(version.toString()))
                                .toList()))
                .toNode();
    }
}
