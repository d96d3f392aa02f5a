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
 * Where each member is reached from here. The address that a member tells clients may lead nowhere outside its own network, so
 * an endpoint that the caller named comes first.
 */
public final class MemberEndpoints {
    private final Map<String, String> namedByNode = new HashMap<>();
    private final List<String> silent = new ArrayList<>();

    private MemberEndpoints() {}

    /** Asks who is at the endpoints that are no member's own address. */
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
                // It is there; who it is shows when it is asked at its own address.
            } catch (StatehouseException e) {
                found.silent.add(endpoint);
            }
        }
        return found;
    }

    public String of(ClusterMember member) {
        return namedByNode.getOrDefault(member.nodeId(), member.apiAddress());
    }

    /** The endpoints that the caller named and at which nothing answers. */
    public List<String> silent() {
        return silent;
    }

    /** Why an endpoint cannot be reached from here even if its node is healthy; "" = it can be tried. */
    public static String obstacle(String endpoint) {
        var address = HostPort.parse(endpoint);
        if (address.isWildcard()) {
            return "its advertised address, " + endpoint + ", is a wildcard address";
        }
        return address.resolve().isUnresolved() ? "its advertised address, " + endpoint + ", does not resolve" : "";
    }
}
