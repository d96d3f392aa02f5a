package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.totals.RerunKeys;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.RerunContract;
import io.statehouse.proto.agent.RerunContract.GetRerun;
import io.statehouse.proto.agent.RerunContract.ListReruns;
import io.statehouse.proto.agent.RerunContract.NewRerunCase;
import io.statehouse.proto.agent.RerunContract.RerunCase;
import io.statehouse.proto.agent.RerunContract.RerunCasePage;
import io.statehouse.proto.agent.RerunContract.RerunHeader;
import io.statehouse.proto.agent.RerunContract.RerunInfo;
import io.statehouse.proto.agent.RerunContract.RerunPage;
import io.statehouse.proto.agent.RerunContract.SaveRerun;
import io.statehouse.proto.agent.RerunContract.SavedRerun;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores and reads the reports of reruns. A case is not an event, so it changes no total and does not delay pruning. */
public final class RerunReports {
    private static final Duration KEEP = Duration.ofDays(90);
    private static final int NAME_CHARS_MAX = 256;
    private static final int PAGE_REPORTS = 50;
    private static final int PAGE_CASES = 200;
    private static final Pattern ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private RerunReports() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(RerunContract.SAVE, RerunReports::save),
                Method.of(RerunContract.LIST, (call, request) -> call.read(view -> list(call, view, request))),
                Method.of(RerunContract.GET, (call, request) -> call.read(view -> get(call, view, request))));
    }

    private static SavedRerun save(MethodCall call, SaveRerun request) {
        RerunHeader report = request.report();
        String name = Objects.requireNonNullElse(report.name(), "");
        if (name.length() > NAME_CHARS_MAX) {
            throw Refusals.invalid("name", name.length() + " characters long; shorten it to " + NAME_CHARS_MAX);
        }
        Agent review = call.agent(ReservedKeys.RUN_REVIEW);
        KeyOperation header = put(review.key(RerunKeys.HEADER + position(report.id())), ContractCodec.encode(report));
        NewRerunCase entry = request.entry();
        if (entry == null) {
            call.commitBlind(List.of(header), List.of());
            return new SavedRerun(true);
        }
        EventKeys keys = EventKeys.of(call, entry.sessionId());
        String caseName = casePrefix(report.id()) + String.format(Locale.ROOT, "%09d", entry.number());
        List<KeyOperation> all = List.of(
                header,
                put(keys.agent().key(caseName), ContractCodec.object(entry.result())),
                put(RerunKeys.entry(review, caseName), DocumentBuilder.string(entry.sessionId())));
        // A conversation that was erased during its rerun must not come back.
        List<Key> required = List.of(keys.session(), keys.marker(entry.eventKey()));
        List<CommitCondition> exists = required.stream()
                .<CommitCondition>map(CommitCondition.Exists::new)
                .toList();
        return call.commit(
                view -> required.stream().allMatch(key -> Keys.hasValue(view, key))
                        ? MethodCall.propose(all, exists)
                        : MethodCall.propose(List.of(header), List.of()),
                done -> new SavedRerun(done.versions().size() == all.size()));
    }

    private static RerunPage list(MethodCall call, StateView view, ListReruns request) {
        ListPage<NamedEntry> page = view.scan(
                call.agent(ReservedKeys.RUN_REVIEW),
                page(RerunKeys.HEADER, request.cursor(), Defaults.or(request.limit(), PAGE_REPORTS)));
        return new RerunPage(page.items().stream().map(one -> info(one.entry())).toList(), page.next());
    }

    private static RerunCasePage get(MethodCall call, StateView view, GetRerun request) {
        Agent review = call.agent(ReservedKeys.RUN_REVIEW);
        StoredEntry header = view.find(review.key(RerunKeys.HEADER + position(request.id())));
        if (header == null || header.value() == null) {
            throw MethodCall.notFound("rerun", request.id());
        }
        String casePrefix = casePrefix(request.id());
        String prefix = RerunKeys.entry(review, casePrefix).name();
        ListPage<NamedEntry> page =
                view.scan(review, page(prefix, request.cursor(), Defaults.or(request.limit(), PAGE_CASES)));
        PageBudget budget = new PageBudget(call);
        List<RerunCase> cases = new ArrayList<>();
        for (NamedEntry entry : page.items()) {
            String sessionId = Objects.requireNonNullElse(Keys.text(entry.entry()), "");
            String number = entry.name().substring(prefix.length());
            EventKeys keys = EventKeys.of(call, sessionId);
            DocumentBuilder result = Keys.hasValue(view, keys.session())
                    ? Keys.document(view, keys.agent().key(casePrefix + number))
                    : null;
            if (result != null) {
                cases.add(budget.respond(
                        new RerunCase(Long.parseLong(number), sessionId, ContractCodec.members(result.toNode()))));
            }
            if (budget.isSpent()) {
                return new RerunCasePage(info(header), cases, entry.name());
            }
        }
        return new RerunCasePage(info(header), cases, page.next());
    }

    private static KeyOperation put(Key key, JsonNode value) {
        return new KeyOperation.Put(key, JsonWriter.write(value), KEEP.toMillis());
    }

    /** Inverts an id, which begins with its time, so that the newest report has the first key. */
    private static String position(String id) {
        if (!ID.matcher(id).matches()) {
            throw Refusals.invalid("id", "not a UUID");
        }
        UUID parsed = UUID.fromString(id);
        return HexFormat.of().toHexDigits(~parsed.getMostSignificantBits())
                + HexFormat.of().toHexDigits(~parsed.getLeastSignificantBits());
    }

    private static String casePrefix(String id) {
        return RerunKeys.CASE + position(id) + "/";
    }

    private static PageRequest page(String prefix, @Nullable String cursor, long limit) {
        if (cursor != null && !cursor.startsWith(prefix)) {
            throw Refusals.invalid("cursor", "not from this listing; start again without it");
        }
        return new PageRequest(prefix, cursor, (int) Math.max(1, limit), Long.MAX_VALUE);
    }

    private static RerunInfo info(StoredEntry entry) {
        Params stored = Params.of(Objects.requireNonNull(Keys.document(entry)).toNode(), List.of());
        return new RerunInfo(ContractCodec.decode(RerunHeader.class, stored), DocumentBuilder.time(entry.wallMillis()));
    }
}
