package io.statehouse.node.security;

import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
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
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads who may make a call from the {@code option (access)} beside it in its {@code .proto} file.
 *
 * <p>A call without a rule is not served: the node does not start.
 */
public final class ProtoAccessRules {
    /** Reading what the node counts, over HTTP: no call of the contract, and asked for like one. */
    public static final String METRICS = "http/metrics";

    private static final Rule METRICS_RULE = new Rule(Role.READER, Scope.ANYWHERE, true);

    /** The list of services is open to every caller with a token. */
    private static final String REFLECTION = "grpc.reflection.v1.ServerReflection/ServerReflectionInfo";

    /** One message of each file of the contract that has a service. */
    private static final List<FileDescriptor> CONTRACT = List.of(
            CreateTokenRequest.getDescriptor().getFile(),
            GetActivityRequest.getDescriptor().getFile(),
            GetCallerRequest.getDescriptor().getFile(),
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

    private static final Map<String, Rule> RULES = read();

    /** Where the caller must have the role. */
    public enum Scope {
        /** In each namespace that the request is about. */
        NAMESPACE,
        /** In some namespace; the answer shows no more than the caller may see. */
        ANYWHERE,
        /** In all namespaces: the call is about the whole store. */
        EVERYWHERE
    }

    /**
     * What a call asks for.
     *
     * @param role null = nothing, not even a token
     * @param isRead whether it changes nothing, however often it is made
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
     * What a call asks for.
     *
     * @param rpc the full name of its method
     * @throws IllegalStateException when its {@code .proto} has no access rule
     */
    public static Rule of(String rpc) {
        Rule rule = METRICS.equals(rpc) ? METRICS_RULE : RULES.get(rpc);
        if (rule == null) {
            throw new IllegalStateException(rpc + " has no access rule; add the option (access) in its .proto file");
        }
        return rule;
    }

    /** All calls there are rules for. */
    public static SortedSet<String> calls() {
        return new TreeSet<>(RULES.keySet());
    }
}
