package io.statehouse.cli.cluster;

import io.statehouse.client.AdminClient;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.StatehouseException;
import io.statehouse.proto.address.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps members to endpoints that this client can reach. An advertised address may be unreachable from outside the
 * member's network, so endpoints that the user specified take precedence.
 */
public final class MemberEndpoints {
    private final Map<String, String> namedByNode = new HashMap<>();
    private final List<String> silent = new ArrayList<>();

    private MemberEndpoints() {}

    /** Identifies the node at each endpoint that is not an advertised address. */
    public static MemberEndpoints of(AdminClient admin, List<String> endpoints, List<ClusterMember> members) {
        var found = new MemberEndpoints();
        var reported = members.stream().map(ClusterMember::apiAddress).toList();
        for (String endpoint : endpoints) {
            if (reported.contains(endpoint)) {
                continue;
            }
            try {
                found.namedByNode.putIfAbsent(admin.clusterStatusOf(endpoint).nodeId(), endpoint);
            } catch (StatehouseException.Refused e) {
                // The node is up but did not identify itself; its advertised address is used instead.
            } catch (StatehouseException e) {
                found.silent.add(endpoint);
            }
        }
        return found;
    }

    public String of(ClusterMember member) {
        return namedByNode.getOrDefault(member.nodeId(), member.apiAddress());
    }

    /** Returns the user-specified endpoints that did not respond. */
    public List<String> silent() {
        return silent;
    }

    /** Returns why an endpoint is unreachable even if its node is healthy, or an empty string if it can be tried. */
    public static String whyUnreachable(String endpoint) {
        var address = HostPort.parse(endpoint);
        if (address.isWildcard()) {
            return "its advertised address, " + endpoint + ", is a wildcard address";
        }
        return address.resolve().isUnresolved() ? "its advertised address, " + endpoint + ", does not resolve" : "";
    }
}
