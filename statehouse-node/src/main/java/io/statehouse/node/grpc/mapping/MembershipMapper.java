package io.statehouse.node.grpc.mapping;

import io.statehouse.node.config.Addresses;
import io.statehouse.node.config.ConfigException;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.v1.ChangeMembersRequest;
import io.statehouse.proto.v1.CheckStopResponse;
import io.statehouse.proto.v1.NewMember;
import io.statehouse.proto.v1.ReplaceMember;
import io.statehouse.proto.v1.StopOutcome;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Member;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.StopVerdict;

/** Converts membership change requests to the log's types. */
public final class MembershipMapper {
    private MembershipMapper() {}

    public static CheckStopResponse verdict(StopVerdict verdict) {
        StopOutcome outcome = switch (verdict.outcome()) {
            case SAFE -> StopOutcome.STOP_OUTCOME_SAFE;
            case UNSAFE -> StopOutcome.STOP_OUTCOME_UNSAFE;
            case NO_REDUNDANCY -> StopOutcome.STOP_OUTCOME_NO_REDUNDANCY;
            case NO_MAJORITY -> StopOutcome.STOP_OUTCOME_NO_MAJORITY;
        };
        return CheckStopResponse.newBuilder()
                .setOutcome(outcome)
                .setReason(verdict.reason())
                .build();
    }

    /** Converts a request, filling in omitted fields from the current membership. */
    public static MembershipChange change(ChangeMembersRequest request, ClusterView cluster) {
        return switch (request.getChangeCase()) {
            case REPLACE -> replace(request.getReplace(), cluster);
            case ADD -> new MembershipChange.Add(member("add", request.getAdd()));
            case REMOVE ->
                new MembershipChange.Remove(
                        named("remove.node_id", request.getRemove().getNodeId()));
            case CHANGE_NOT_SET -> throw Refusals.invalid("change", "is missing");
        };
    }

    private static MembershipChange replace(ReplaceMember replace, ClusterView cluster) {
        String id = named("replace.node_id", replace.getNodeId());
        Member old = cluster.voters().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(new Member(id, "", ""));
        NewMember given = replace.getSuccessor();
        NewMember successor = NewMember.newBuilder()
                .setNodeId(given.getNodeId().isEmpty() ? id : given.getNodeId())
                .setRaftAddress(given.getRaftAddress().isEmpty() ? old.raftAddress() : given.getRaftAddress())
                .setApiAddress(given.getApiAddress().isEmpty() ? old.apiAddress() : given.getApiAddress())
                .build();
        if (successor.getRaftAddress().isEmpty()) {
            // A joining node answers calls before it knows the members.
            if (cluster.leader() == null || cluster.voters().isEmpty()) {
                throw Refusals.notReady("this node does not know the members yet");
            }
            throw Refusals.invalid("replace.node_id", "no voter is named " + id);
        }
        return new MembershipChange.Replace(id, member("replace.successor", successor));
    }

    private static Member member(String field, NewMember member) {
        return new Member(
                named(field + ".node_id", member.getNodeId()),
                address(field + ".raft_address", member.getRaftAddress()),
                address(field + ".api_address", member.getApiAddress()));
    }

    private static String named(String field, String id) {
        if (id.isEmpty()) {
            throw Refusals.invalid(field, "must not be empty");
        }
        return id;
    }

    private static String address(String field, String text) {
        try {
            return Addresses.ofMember(field, text).toString();
        } catch (ConfigException e) {
            throw Refusals.invalid(field, String.valueOf(e.getMessage()));
        }
    }
}
