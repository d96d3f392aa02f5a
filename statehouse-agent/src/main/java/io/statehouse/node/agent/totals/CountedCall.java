package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.proto.agent.ReviewContract.CallKind;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.statemachine.Limits;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A model or tool call that has ended. Totals and exports both derive from it, so they agree.
 *
 * @param offset the position of its event among those of its commit
 * @param name the model or the tool
 * @param node the graph node, after its subgraphs, as in {@code billing/pay}
 * @param durationMs 0 if unknown
 */
public record CountedCall(
        long offset,
        CallKind kind,
        @Nullable String name,
        String status,
        @Nullable String run,
        @Nullable String agent,
        @Nullable String node,
        Map<String, String> labels,
        Sums sums,
        @Nullable String costBasis,
        long durationMs,
        @Nullable String traceId) {
    /** The type of the event that has the usage of a call whose own event lost to another worker's. */
    public static final String DUPLICATE = "llm_duplicate";

    /** The status of a model call that a stop has aborted, and the flag of its error event. */
    public static final String STOPPED = "stopped";

    private static final String ERROR = "error";
    private static final String UNKNOWN = "unknown";

    /** Costs within these bounds can never make a sum exceed the digits that an add allows. */
    private static final BigDecimal COST_MAX = new BigDecimal("1e12");

    private static final int COST_DECIMALS_MAX = 24;

    /** Returns the kind of call that a stored event ends, or null if it ends none. */
    public static @Nullable CallKind kindOf(DocumentBuilder event) {
        return switch (event.text("type")) {
            case "llm_response", DUPLICATE -> CallKind.MODEL;
            case "tool_result" -> CallKind.TOOL;
            case ERROR -> {
                DocumentBuilder payload = event.object("payload");
                if (payload.has("call_id")) {
                    yield CallKind.TOOL;
                }
                yield payload.text("key").startsWith(RunContract.MODEL_CALL_PREFIX) ? CallKind.MODEL : null;
            }
            default -> null;
        };
    }

    /** Returns the call that a stored event ends, or null. */
    public static @Nullable CountedCall of(DocumentBuilder event, long offset, Map<String, String> labels) {
        CallKind kind = kindOf(event);
        if (kind == null) {
            return null;
        }
        DocumentBuilder payload = event.object("payload");
        DocumentBuilder metadata = event.object("metadata");
        String status = status(event.text("type"), payload);
        int errors = status.equals(ERROR) ? 1 : 0;
        Sums sums = new Sums();
        String basis = null;
        if (kind == CallKind.MODEL) {
            BigDecimal cost = addable(metadata.decimal("cost_usd"));
            basis = cost == null
                    ? UNKNOWN
                    : Group.counted(metadata.object("extra").text(RunContract.COST_BASIS));
            sums.add(Sums.Counter.MODEL_CALLS, 1)
                    .add(Sums.Counter.MODEL_ERRORS, errors)
                    .add(Sums.Counter.TOKENS_IN, metadata.number("tokens_in"))
                    .add(Sums.Counter.TOKENS_OUT, metadata.number("tokens_out"))
                    .add(Sums.Counter.COST, Objects.requireNonNullElse(cost, BigDecimal.ZERO))
                    .add(Sums.Counter.ESTIMATED_CALLS, "estimated".equals(basis) ? 1 : 0)
                    .add(Sums.Counter.UNPRICED_CALLS, UNKNOWN.equals(basis) ? 1 : 0);
            sums.add(Sums.Counter.ESTIMATED_COST, "estimated".equals(basis) ? sums.cost() : BigDecimal.ZERO);
        } else {
            sums.add(Sums.Counter.TOOL_CALLS, 1).add(Sums.Counter.TOOL_ERRORS, errors);
        }
        return new CountedCall(
                offset,
                kind,
                Group.counted(metadata.text(kind == CallKind.MODEL ? "model" : "tool_name")),
                status,
                Group.counted(payload.text("run")),
                Group.counted(payload.text("agent")),
                nodeOf(payload),
                labels,
                sums,
                basis,
                metadata.number("duration_ms"),
                Group.counted(payload.text("trace_id")));
    }

    private static String status(String type, DocumentBuilder payload) {
        if (type.equals(ERROR)) {
            return payload.flag(STOPPED) ? STOPPED : ERROR;
        }
        return type.equals(DUPLICATE) || payload.flag("duplicate")
                ? "duplicate"
                : Objects.requireNonNullElse(Group.counted(payload.text("status")), "ok");
    }

    private static @Nullable String nodeOf(DocumentBuilder payload) {
        String subgraph = payload.text("subgraph");
        return Group.counted((subgraph.isEmpty() ? "" : subgraph + "/") + payload.text("node"));
    }

    /** Returns null for a number that cannot be a cost. */
    private static @Nullable BigDecimal addable(BigDecimal cost) {
        if (cost.signum() < 0 || cost.compareTo(COST_MAX) > 0 || cost.scale() > Limits.DECIMAL_DIGITS_MAX) {
            return null;
        }
        return cost.scale() > COST_DECIMALS_MAX ? cost.setScale(COST_DECIMALS_MAX, RoundingMode.HALF_EVEN) : cost;
    }

    static CountedCall parse(DocumentBuilder stored) {
        Sums sums = Sums.parse(stored.node("sums"));
        return new CountedCall(
                stored.number("offset"),
                sums.count(Sums.Counter.MODEL_CALLS) > 0 ? CallKind.MODEL : CallKind.TOOL,
                stored.optionalText("name"),
                stored.text("status"),
                stored.optionalText("run"),
                stored.optionalText("agent"),
                stored.optionalText("node"),
                stored.object("labels").texts(),
                sums,
                stored.optionalText("basis"),
                stored.number("ms"),
                stored.optionalText("trace"));
    }

    DocumentBuilder toDocument() {
        DocumentBuilder storedLabels = DocumentBuilder.empty();
        labels.forEach(storedLabels::with);
        return DocumentBuilder.empty()
                .with("offset", offset)
                .with("name", name)
                .with("status", status)
                .with("run", run)
                .with("agent", agent)
                .with("node", node)
                .with("labels", storedLabels)
                .with("sums", sums.toDocument())
                .with("basis", costBasis)
                .with("ms", durationMs)
                .with("trace", traceId);
    }

    public CountedCall withFirstLabel() {
        Map<String, String> first =
                labels.entrySet().stream().limit(1).collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return new CountedCall(
                offset, kind, name, status, run, agent, node, first, sums, costBasis, durationMs, traceId);
    }

    public CountedCall ungrouped() {
        return new CountedCall(
                offset, kind, null, status, run, null, null, Map.of(), sums, costBasis, durationMs, traceId);
    }
}
