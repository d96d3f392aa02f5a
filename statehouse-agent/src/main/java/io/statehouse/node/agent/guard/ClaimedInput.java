package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.BlockingCall;
import io.statehouse.proto.agent.GuardContract.TypedArgument;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The validated arguments of a claim, which its call keeps until it has a result, so that a later call can reconcile it. */
record ClaimedInput(DocumentBuilder stored) {
    private static final int BYTES_MAX = 64 << 10;

    /** Clients add this member to an input that their mask has changed. */
    private static final String MASKED = "@digest";

    /** Returns the input of a request, or null if it is masked, too large, or has undeclared types. */
    static @Nullable ClaimedInput of(BeginGuard request) {
        List<TypedArgument> types = request.arguments().types();
        if (types == null
                || !(ContractCodec.node(request.arguments().input()) instanceof JsonObject input)
                || DocumentBuilder.of(input).has(MASKED)) {
            return null;
        }
        DocumentBuilder stored = DocumentBuilder.empty()
                .with("input", input)
                .with("digest", request.arguments().digest())
                .with(
                        "types",
                        DocumentBuilder.list(
                                types.stream().map(ContractCodec::encode).toList()))
                .with("key_sha256", request.key() == null ? null : request.key().sha256())
                .with("call_id", request.call().callId())
                .with("settle_after_ms", request.policy().settleAfterMs());
        return stored.toJson().length() > BYTES_MAX ? null : new ClaimedInput(stored);
    }

    long settleAfterMillis() {
        return stored.number("settle_after_ms");
    }

    /** Describes the claim, or returns null if its record lacks the idempotency key by which a provider may know it. */
    @Nullable
    BlockingCall describe(ToolRecord record) {
        String idempotencyKey = record.idempotencyKey();
        if (idempotencyKey == null) {
            return null;
        }
        List<TypedArgument> types = stored.items("types").stream()
                .map(DocumentBuilder::of)
                .map(item -> new TypedArgument(ContractCodec.raw(item.node("path")), item.text("type")))
                .toList();
        return new BlockingCall(
                record.key(),
                stored.optionalText("key_sha256"),
                stored.text("call_id"),
                idempotencyKey,
                ContractCodec.raw(stored.node("input")),
                stored.text("digest"),
                types);
    }
}
