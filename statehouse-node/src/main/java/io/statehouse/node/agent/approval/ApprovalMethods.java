package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** An agent asks for approval of an action with exact arguments; an operator decides; one transaction uses the approval up. */
public final class ApprovalMethods {
    /** How long a request can be decided and used unless it says otherwise. */
    static final Duration TTL_USUAL = Duration.ofDays(1);

    static final Duration TTL_MAX = Duration.ofDays(365);

    private static final Duration WAIT_MAX = Duration.ofHours(24);

    /** Leaves room in the key of a grant. */
    private static final int ID_BYTES_MAX = 512;

    private static final int LIST_USUAL = 100;
    private static final int LIST_MAX = 1_000;

    /** A page ends with the approval that passes it: arguments may be large, and an answer has 4 MiB at most. */
    private static final long LIST_BYTES_MAX = 1 << 20;

    private static final List<String> REQUEST =
            List.of("id", "action", "arguments", "requester", "reason", "ttl_ms", "session");
    private static final List<String> DECIDE = List.of("id", "decision", "by", "reason", "digest");
    private static final List<String> USE = List.of("id", "action", "arguments");

    private ApprovalMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "approval.request", new Method(true, REQUEST, ApprovalMethods::request),
                "approval.decide", Method.ofOperators(DECIDE, ApprovalMethods::decide),
                "approval.use", new Method(true, USE, ApprovalMethods::use),
                "approval.check", new Method(false, USE, ApprovalMethods::check),
                "approval.get", new Method(false, List.of("id", "wait_ms"), ApprovalMethods::get),
                "approval.list", new Method(false, List.of("status", "limit", "after"), ApprovalMethods::list));
    }

    /** Asks for approval, or answers what has become of the request that was made under the same id. */
    private static JsonNode request(MethodCall ask, Params params) {
        ApprovedAction action = ApprovedAction.of(params, "action", "arguments");
        String id = params.has("id") ? params.name("id") : ask.newId();
        if (id.getBytes(StandardCharsets.UTF_8).length > ID_BYTES_MAX) {
            throw Refusals.invalid("id", "has more than " + ID_BYTES_MAX + " bytes");
        }
        long ttl = params.ttl(TTL_USUAL, TTL_MAX, "an approval can be decided");
        DocumentBuilder request = DocumentBuilder.empty()
                .with("id", id)
                .with("action", action.action())
                .with("arguments", action.arguments())
                .with("digest", action.digest())
                .with("requester", params.optionalText("requester"))
                .with("reason", params.optionalText("reason"))
                .with("ttl_ms", ttl)
                .with("timeline", timelineName(ask))
                .with("session", params.optionalText("session"));
        return ask.commit(
                view -> decideRequest(ask, view, id, request),
                done -> shown(
                        StoredApproval.pending(id, new StoredApproval.Written(request.toNode(), done.wallMillis()))),
                (done, present) -> shown(require(ask, present, id)));
    }

    /** All timelines share one queue of approvals, so the person who decides must see where a request was made. */
    private static String timelineName(MethodCall ask) {
        return ask.timeline().equals(TimelineId.MAIN)
                ? CreateTimeline.MAIN
                : ask.await(ask.timelineFound(), false).name();
    }

    private static Decisions.Step<JsonNode> decideRequest(
            MethodCall ask, StateView view, String id, DocumentBuilder request) {
        StoredApproval known = StoredApproval.find(view, ask.namespace(), id);
        if (known != null && !known.digest().equals(request.text("digest"))) {
            throw MethodCall.broken("approval " + id + " was requested for another action or other arguments");
        }
        if (known != null) {
            return MethodCall.answer(shown(known));
        }
        Key key = StoredApproval.requestKey(ask.namespace(), id);
        return MethodCall.propose(
                List.of(
                        new KeyOperation.Put(key, request.toJson()),
                        new KeyOperation.Put(
                                StoredApproval.openKey(ask.namespace(), id),
                                DocumentBuilder.empty().toJson(),
                                request.number("ttl_ms"))),
                List.of(new CommitCondition.Absent(key)));
    }

    static StoredApproval require(MethodCall ask, StateView view, String id) {
        StoredApproval approval = StoredApproval.find(view, ask.namespace(), id);
        if (approval == null) {
            throw MethodCall.notFound("approval", id);
        }
        return approval;
    }

    /** @param after what becomes of the approval by the commit */
    private static JsonNode change(
            MethodCall ask,
            String id,
            BiFunction<StoredApproval, StateView, Decisions.Step<JsonNode>> decide,
            BiFunction<StoredApproval, Decisions.Done, StoredApproval> after) {
        AtomicReference<StoredApproval> seen = new AtomicReference<>();
        return ask.commit(
                view -> {
                    StoredApproval approval = require(ask, view, id);
                    seen.set(approval);
                    return decide.apply(approval, view);
                },
                done -> shown(after.apply(Objects.requireNonNull(seen.get()), done)),
                (done, present) -> shown(require(ask, present, id)));
    }

    /** Approves or refuses a request that is pending, or withdraws an approval that was not used yet. */
    private static JsonNode decide(MethodCall ask, Params params) {
        String id = params.name("id");
        boolean isApproved =
                params.word("decision", List.of("approved", "refused"), null).equals("approved");
        String token = ask.callerName();
        DocumentBuilder decision = DocumentBuilder.empty()
                .with("decision", isApproved ? "approved" : "refused")
                .with("by", token.isEmpty() || params.has("by") ? params.name("by") : token)
                .with("token", token.isEmpty() ? null : token)
                .with("reason", params.optionalText("reason"));
        String digest = params.optionalText("digest");
        return change(
                ask,
                id,
                (approval, view) -> {
                    // A request may have been put directly, with a digest that does not match the arguments it shows.
                    boolean isAsShown = ApprovedAction.of(approval).digest().equals(approval.digest());
                    if (!isAsShown || (digest != null && !digest.equals(approval.digest()))) {
                        throw approval.changed();
                    }
                    boolean isWithdrawn = approval.status() == StoredApproval.Status.APPROVED && !isApproved;
                    if (approval.status() != StoredApproval.Status.PENDING && !isWithdrawn) {
                        throw approval.refusal();
                    }
                    decision.with("digest", approval.digest());
                    return isWithdrawn ? withdraw(ask, approval, decision) : settle(ask, approval, decision);
                },
                (approval, done) -> approval.decided(
                        new StoredApproval.Written(decision.toNode(), done.wallMillis()),
                        isApproved ? StoredApproval.Status.APPROVED : StoredApproval.Status.REFUSED));
    }

    private static Decisions.Step<JsonNode> settle(MethodCall ask, StoredApproval approval, DocumentBuilder decision) {
        Key open = StoredApproval.openKey(ask.namespace(), approval.id());
        Key decided = StoredApproval.decisionKey(ask.namespace(), approval.id());
        List<KeyOperation> operations = new ArrayList<>();
        operations.add(new KeyOperation.Put(decided, decision.toJson()));
        operations.add(new KeyOperation.Delete(open));
        if (decision.text("decision").equals("approved")) {
            operations.add(new KeyOperation.Put(
                    StoredApproval.grantKey(ask.namespace(), approval.id(), approval.digest()),
                    DocumentBuilder.empty().with("by", decision.text("by")).toJson(),
                    new Lifetime.Until(approval.deadlineMillis())));
        }
        return MethodCall.propose(
                operations, List.of(new CommitCondition.Absent(decided), new CommitCondition.Exists(open)));
    }

    private static Decisions.Step<JsonNode> withdraw(
            MethodCall ask, StoredApproval approval, DocumentBuilder decision) {
        Key grant = StoredApproval.grantKey(ask.namespace(), approval.id(), approval.digest());
        return MethodCall.propose(
                List.of(
                        new KeyOperation.Put(
                                StoredApproval.decisionKey(ask.namespace(), approval.id()), decision.toJson()),
                        new KeyOperation.Delete(grant)),
                List.of(new CommitCondition.Exists(grant)));
    }

    /** Uses an approval up without doing anything else in the same transaction. */
    private static JsonNode use(MethodCall ask, Params params) {
        String id = params.name("id");
        ApprovedAction action = ApprovedAction.of(params, "action", "arguments");
        return change(
                ask,
                id,
                (approval, view) -> {
                    Key grant = action.grant(ask, view, id);
                    return MethodCall.propose(
                            List.of(new KeyOperation.Delete(grant)), List.of(new CommitCondition.Exists(grant)));
                },
                (approval, done) -> approval.used(done.wallMillis()));
    }

    /** Answers an approval that can be used for these arguments, with the key whose delete uses it up; refuses any other. */
    private static JsonNode check(MethodCall ask, Params params) {
        String id = params.name("id");
        ApprovedAction action = ApprovedAction.of(params, "action", "arguments");
        return ask.read(view -> {
            StoredApproval approval = action.requireApproved(ask, view, id);
            Key grant = StoredApproval.grantKey(ask.namespace(), id, action.digest());
            return DocumentBuilder.of(shown(approval))
                    .with(
                            "grant",
                            DocumentBuilder.empty()
                                    .with("agent_id", grant.agent().id())
                                    .with("key", grant.name()))
                    .toNode();
        });
    }

    /** Answers an approval; while it is pending, after the wait at the latest. */
    private static JsonNode get(MethodCall ask, Params params) {
        String id = params.name("id");
        long end = ask.endOfWait(params.whole("wait_ms", 0, WAIT_MAX.toMillis()));
        StoredApproval approval = ask.look(ReadPoint.NOW, view -> require(ask, view, id));
        while (approval.status() == StoredApproval.Status.PENDING && System.nanoTime() - end < 0) {
            ask.awaitRemoval(StoredApproval.openKey(ask.namespace(), id), end);
            approval = ask.look(ReadPoint.HERE, view -> require(ask, view, id));
        }
        return shown(approval);
    }

    private static JsonNode list(MethodCall ask, Params params) {
        boolean isPending =
                params.word("status", List.of("pending", "all"), "pending").equals("pending");
        int limit = params.limit(LIST_USUAL, LIST_MAX);
        String prefix = isPending ? "open/" : "request/";
        String after = params.optionalText("after");
        var request = new PageRequest(prefix, after == null ? null : prefix + after, limit, LIST_BYTES_MAX);
        return ask.read(view -> page(ask, view, request));
    }

    private static JsonNode page(MethodCall ask, StateView view, PageRequest request) {
        ListPage<String> names = view.keys(ask.agent(StoredApproval.REQUESTS), request);
        List<JsonNode> approvals = new ArrayList<>();
        long bytes = 0;
        String last = null;
        for (String name : names.items()) {
            if (bytes > LIST_BYTES_MAX) {
                return page(approvals, last, request);
            }
            last = name;
            StoredApproval approval = StoredApproval.find(
                    view, ask.namespace(), name.substring(request.prefix().length()));
            if (approval != null && approval.isWhole()) {
                JsonNode shown = shown(approval);
                approvals.add(shown);
                bytes += JsonWriter.write(shown).length();
            }
        }
        return page(approvals, names.next(), request);
    }

    /** @param last the name that the next page begins after; null = there is none */
    private static JsonNode page(List<JsonNode> approvals, @Nullable String last, PageRequest request) {
        return DocumentBuilder.empty()
                .with("approvals", DocumentBuilder.list(approvals))
                .with(
                        "next",
                        last == null ? null : last.substring(request.prefix().length()))
                .toNode();
    }

    private static JsonNode shown(StoredApproval approval) {
        DocumentBuilder request = DocumentBuilder.of(approval.request().document());
        return DocumentBuilder.empty()
                .with("id", approval.id())
                .with("status", approval.status().word())
                .with("action", request.text("action"))
                .with("arguments", request.node("arguments"))
                .with("digest", approval.digest())
                .with("requester", request.node("requester"))
                .with("reason", request.node("reason"))
                .with("timeline", textOrNull(request, "timeline"))
                .with("session", textOrNull(request, "session"))
                .with("requested_at", DocumentBuilder.time(approval.request().atMillis()))
                .with("expires_at", DocumentBuilder.time(approval.deadlineMillis()))
                .with("decision", shown(approval.decision()))
                .with("used_at", approval.usedMillis() == 0 ? null : DocumentBuilder.time(approval.usedMillis()))
                .toNode();
    }

    /** Requests of earlier releases have no timeline and no session. */
    private static @Nullable String textOrNull(DocumentBuilder request, String name) {
        return request.text(name).isEmpty() ? null : request.text(name);
    }

    private static @Nullable JsonNode shown(StoredApproval.@Nullable Written decision) {
        if (decision == null) {
            return null;
        }
        DocumentBuilder document = DocumentBuilder.of(decision.document());
        return DocumentBuilder.empty()
                .with("decision", document.text("decision"))
                .with("by", document.text("by"))
                .with("token", document.node("token"))
                .with("reason", document.node("reason"))
                .with("at", DocumentBuilder.time(decision.atMillis()))
                .toNode();
    }
}
