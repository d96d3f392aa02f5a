package io.statehouse.cluster.check.agent;

import static io.statehouse.cluster.check.agent.SessionChecker.report;

import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Findings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks granted leases and claims: fencing tokens are unique, and a later grant has a larger token. */
record Grants(String resource, List<Grant> grants) {
    /** The token granted to one call. */
    record Grant(AgentCall call, long token) {}

    /** Checks all leases and returns the number of grants. */
    static long judge(List<AgentCall> calls, Findings findings) {
        Map<String, Grants> byResource = new LinkedHashMap<>();
        for (AgentCall call : calls) {
            JsonMembers answer = call.answer();
            if (answer == null || !call.method().equals("lease.acquire") || !answer.flag("granted")) {
                continue;
            }
            for (JsonMembers lease : answer.list("leases", JsonMembers::read)) {
                byResource
                        .computeIfAbsent(lease.text("resource"), resource -> new Grants(resource, new ArrayList<>()))
                        .grants
                        .add(new Grant(call, lease.number("token")));
            }
        }
        byResource.values().forEach(grants -> grants.judge(findings));
        return byResource.values().stream()
                .mapToLong(grants -> grants.grants.size())
                .sum();
    }

    void judge(Findings findings) {
        Map<Long, Grant> byToken = new LinkedHashMap<>();
        for (Grant grant : grants) {
            Grant other = byToken.putIfAbsent(grant.token, grant);
            if (other != null) {
                report(findings, Anomaly.GRANTED_TWICE, name(grant), other.call, grant.call);
            }
        }
        for (Grant grant : grants) {
            Grant later = grants.stream()
                    .filter(other -> grant.call.isBefore(other.call) && other.token < grant.token)
                    .findFirst()
                    .orElse(null);
            if (later != null) {
                report(findings, Anomaly.TOKEN_FELL, name(grant), grant.call, later.call);
            }
        }
    }

    private String name(Grant grant) {
        return resource + ", token " + grant.token;
    }
}
