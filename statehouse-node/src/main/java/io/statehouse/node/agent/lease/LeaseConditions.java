package io.statehouse.node.agent.lease;

import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LeaseKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys and the conditions that a lease consists of.
 *
 * <p>{@code held/R} holds its holder for as long as the lease lasts; the core takes the value away when log time has come.
 * {@code token/R} is written only when the lease is taken, so its version is the fencing token: each is larger
 * than all before. A commit that names a token is one that requires this version of it and that the lease is held.
 */
public final class LeaseConditions {
    private LeaseConditions() {}

    static Key held(MethodCall ask, String resource) {
        return ask.agent(LeaseKeys.AGENT).key(LeaseKeys.HELD + resource);
    }

    static Key token(MethodCall ask, String resource) {
        return ask.agent(LeaseKeys.AGENT).key(LeaseKeys.TOKEN + resource);
    }

    static Key queue(MethodCall ask, String resource) {
        return ask.agent(LeaseKeys.AGENT).key(LeaseKeys.QUEUE + IdempotencyKey.hash(resource));
    }

    /** A resource and the token by which a caller says that it holds it. */
    public record Fence(String resource, long token) {}

    /** What must hold at a commit that names fences. */
    public static List<CommitCondition> conditions(MethodCall ask, List<Fence> fences) {
        List<CommitCondition> conditions = new ArrayList<>();
        for (Fence fence : fences) {
            conditions.add(new CommitCondition.VersionEquals(token(ask, fence.resource), fence.token));
            conditions.add(new CommitCondition.Exists(held(ask, fence.resource)));
        }
        return conditions;
    }

    /** The fences that a call names, as {@code [{"resource":"R","token":7}]}. */
    public static List<Fence> fences(Params params, String name) {
        JsonArray given = params.optionalArray(name);
        List<Fence> fences = new ArrayList<>();
        for (JsonNode item : given == null ? List.<JsonNode>of() : given.items()) {
            if (!(item instanceof JsonObject object)) {
                throw Refusals.invalid(name, "not an array of {resource, token}");
            }
            Params fence = Params.of(object, List.of());
            fences.add(new Fence(fence.name("resource"), fence.number("token")));
        }
        return fences;
    }
}
