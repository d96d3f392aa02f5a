package io.statehouse.node.agent.method;

import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.agent.Shape;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of an agent method.
 *
 * @param role the role that the caller needs in the namespace
 * @param params the parameter names, in positional order
 * @param body runs the method and may block
 * @param nonBlocking runs the method without blocking, or null if that is not possible
 */
public record Method(
        boolean isWrite,
        Role role,
        List<String> params,
        Body body,
        @Nullable NonBlocking nonBlocking) {

    public Method {
        params = List.copyOf(params);
    }

    /** Creates a method that is not part of the typed contract. */
    public Method(boolean isWrite, List<String> params, Body body) {
        this(isWrite, roleOf(isWrite), params, body, null);
    }

    /** Returns the least role that may write, or read. */
    public static Role roleOf(boolean isWrite) {
        return isWrite ? Role.WRITER : Role.READER;
    }

    /** Implements a method of the contract with a handler that may block. */
    public static <P extends Record, R> Map.Entry<String, Method> of(
            AgentMethod<P, R> contract, BiFunction<MethodCall, P, R> handler) {
        Shape result = contract.result();
        Body body = (call, params) ->
                ContractCodec.encode(result, handler.apply(call, ContractCodec.decode(contract.paramsType(), params)));
        return entry(contract, body, null);
    }

    /** Implements a method that makes a single read or commit, and so needs no thread to wait for it. */
    public static <P extends Record, R> Map.Entry<String, Method> nonBlocking(
            AgentMethod<P, R> contract, BiFunction<MethodCall, P, CompletableFuture<R>> handler) {
        Shape shape = contract.result();
        return preEncoded(
                contract,
                (call, request) ->
                        handler.apply(call, request).thenApply(result -> () -> ContractCodec.encode(shape, result)));
    }

    /** Like {@link #nonBlocking}, for a handler that caches encoded results. */
    public static <P extends Record> Map.Entry<String, Method> preEncoded(
            AgentMethod<P, ?> contract, BiFunction<MethodCall, P, CompletableFuture<MethodResult>> handler) {
        NonBlocking start = (call, params) -> handler.apply(call, ContractCodec.decode(contract.paramsType(), params));
        Body body = (call, params) ->
                call.await(start.begin(call, params), contract.isWrite()).tree();
        return entry(contract, body, start);
    }

    private static Map.Entry<String, Method> entry(
            AgentMethod<?, ?> contract, Body body, @Nullable NonBlocking nonBlocking) {
        Role role = switch (contract.access()) {
            case READER -> Role.READER;
            case WRITER -> Role.WRITER;
            case OPERATOR -> Role.OPERATOR;
        };
        return Map.entry(
                contract.name(),
                new Method(contract.isWrite(), role, contract.params().names(), body, nonBlocking));
    }

    /** Runs a method; may block. */
    public interface Body {
        JsonNode run(MethodCall call, Params params);
    }

    /** Starts a method without blocking. */
    public interface NonBlocking {
        CompletableFuture<MethodResult> begin(MethodCall call, Params params);
    }
}
