package io.statehouse.node.security;

import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.proto.v1.AccessRule;
import io.statehouse.proto.v1.AccessRuleProto;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.BackupRequest;
import io.statehouse.proto.v1.ChangeMembersRequest;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.GetActivityRequest;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetSignInRequest;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.ListMembersRequest;
import io.statehouse.proto.v1.McpRequest;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.TimelineInfo;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.statemachine.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads each RPC's access rule from its {@code option (access)} in the {@code .proto} file.
 *
 * <p>The node does not start if a served RPC has no rule.
 */
public final class ProtoAccessRules {
    /** The pseudo-method name under which HTTP requests for metrics are authorized like an RPC. */
    public static final String METRICS = "http/metrics";

    private static final Rule METRICS_RULE = new Rule(Role.READER, Scope.ANYWHERE, true);

    /** The list of services is open to every caller with a token. */
    private static final String REFLECTION = "grpc.reflection.v1.ServerReflection/ServerReflectionInfo";

    /** The API's {@code .proto} files that define a service, each found through one of its messages. */
    private static final List<FileDescriptor> CONTRACT = List.of(
            CreateTokenRequest.getDescriptor().getFile(),
            GetActivityRequest.getDescriptor().getFile(),
            GetCallerRequest.getDescriptor().getFile(),
            GetSignInRequest.getDescriptor().getFile(),
            ListMembersRequest.getDescriptor().getFile(),
            McpRequest.getDescriptor().getFile(),
            BackupRequest.getDescriptor().getFile(),
            AgentRequest.getDescriptor().getFile(),
            ChangeMembersRequest.getDescriptor().getFile(),
            StreamedCommit.getDescriptor().getFile(),
            DiffRequest.getDescriptor().getFile(),
            EraseRequest.getDescriptor().getFile(),
            PutPartRequest.getDescriptor().getFile(),
            SetQuotaRequest.getDescriptor().getFile(),
            StreamedRead.getDescriptor().getFile(),
            TimelineInfo.getDescriptor().getFile(),
            GetStateRequest.getDescriptor().getFile(),
            WatchRequest.getDescriptor().getFile());

    private static final Set<String> OPEN_TO_APPROVERS = Set.of(
            "statehouse.v1.AgentService/Execute",
            "statehouse.v1.StatehouseService/Commit",
            "statehouse.v1.CommitStreamService/CommitStream",
            "statehouse.v1.LargeValueService/PutPart");

    private static final Map<String, Rule> RULES = read();

    /** Where the caller must have the role. */
    public enum Scope {
        /** In each namespace that the request accesses. */
        NAMESPACE,
        /** In at least one namespace; the response includes only what the caller may see. */
        ANYWHERE,
        /** In all namespaces, because the call concerns the whole store. */
        EVERYWHERE
    }

    /**
     * The access requirements of an RPC.
     *
     * @param role the required role; null if not even a token is required
     * @param isRead whether the RPC has no side effects
     */
    public record Rule(@Nullable Role role, Scope scope, boolean isRead) {}

    private ProtoAccessRules() {}

    private static Map<String, Rule> read() {
        Map<String, Rule> rules = new HashMap<>();
        rules.put(REFLECTION, new Rule(Role.READER, Scope.ANYWHERE, true));
        for (FileDescriptor file : CONTRACT) {
            for (ServiceDescriptor service : file.getServices()) {
                for (MethodDescriptor method : service.getMethods()) {
                    if (method.getOptions().hasExtension(AccessRuleProto.access)) {
                        rules.put(service.getFullName() + "/" + method.getName(), rule(method.getOptions()));
                    }
                }
            }
        }
        return Map.copyOf(rules);
    }

    private static Rule rule(MethodOptions options) {
        AccessRule said = options.getExtension(AccessRuleProto.access);
        boolean isRead = options.getIdempotencyLevel() == MethodOptions.IdempotencyLevel.NO_SIDE_EFFECTS;
        return said.getRole() == AccessRule.Role.ANYBODY
                ? new Rule(null, Scope.ANYWHERE, isRead)
                : new Rule(
                        Role.valueOf(said.getRole().name()),
                        Scope.valueOf(said.getScope().name()),
                        isRead);
    }

    /**
     * Returns the access rule of an RPC.
     *
     * @param rpc the full method name
     * @throws IllegalStateException if its {@code .proto} has no access rule
     */
    public static Rule of(String rpc) {
        Rule rule = METRICS.equals(rpc) ? METRICS_RULE : RULES.get(rpc);
        if (rule == null) {
            throw new IllegalStateException(rpc + " has no access rule; add the option (access) in its .proto file");
        }
        return rule;
    }

    /**
     * Returns whether a call that needs the writer role also admits approvers, because it may carry an agent method, the
     * commit that a member computed for one, or a large tool result. That is checked once the request has been parsed.
     */
    static boolean admitsApprovers(AccessPolicy.Arrival arrival) {
        return OPEN_TO_APPROVERS.contains(arrival.rpc());
    }

    /** Returns the names of all RPCs that have a rule. */
    public static SortedSet<String> calls() {
        return new TreeSet<>(RULES.keySet());
    }
}
