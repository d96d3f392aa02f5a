package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.cluster.SingleNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the disaster-recovery guide's procedure from the restore to serving again. */
@Tag("cluster")
class ReturnToServiceCase {
    private static final List<String> TICKETS = List.of("ticket-6", "ticket-7", "ticket-8", "ticket-9");

    @Test
    void restoredClusterPaysNothingTwiceAndServesAgain(@TempDir Path directory) throws Exception {
        String archive = directory.resolve("archive").toString();
        Runbook runbook = Runbook.in(directory)
                .with("URL", archive)
                .with("DATA", "new/n1")
                .with("NODE", "n1");
        try (var node = SingleNode.in(directory.resolve("old"), Map.of("STATEHOUSE_ARCHIVE_URL", archive))
                        .found();
                var client = node.client()) {
            client.admin().syncArchive();
            AgentClient agents = client.agentLayer();
            client.history().setRetention("default", new RetentionPolicy(Duration.ZERO, 0, 0, Duration.ofDays(30)));
            for (String ticket : TICKETS) {
                acquire(agents, ticket, "first");
                call(
                        agents,
                        "runs.release",
                        "{'session_id':'%s','id':'refund','invocation':'first','status':'ready'}".formatted(ticket));
            }
            runbook = runbook.with("COMMIT_TS", client.admin().syncArchive().archivedCommitTs());
            pay(agents, "ticket-6", "second");
            call(agents, "runs.cancel", "{'session_id':'ticket-7','id':'refund'}");
            client.admin().syncArchive();
        }

        Runbook.assertExcerpt("return-restore", runbook.run("return-restore").output());

        try (var node = SingleNode.in(directory.resolve("new"), Map.of()).found();
                var client = node.client()) {
            AgentClient agents = client.agentLayer();
            runbook = runbook.with("STATEHOUSE_ADDRESS", node.node().api()).with("STATEHOUSE_TIMEOUT", "60");
            assertThat(offered(agents)).isEmpty();
            Runbook.assertExcerpt(
                    "return-inspect", runbook.run("return-inspect").output());
            var unused = runbook.shows("return-cancel");
            assertThat(begin(agents, "redelivered", "first")).containsEntry("kind", "hold");
            unused = runbook.shows("return-release");

            assertThat(offered(agents)).hasSize(2);
            assertThat(guard(agents, "redelivered", "first")).containsEntry("kind", "outcome_unknown");
            assertThat(begin(agents, "new", "first")).containsEntry("verdict", "execute");
            assertThat(begin(agents, "ticket-6", "third")).containsEntry("verdict", "reuse");
            assertThat(begin(agents, "ticket-9", "third")).containsEntry("kind", "outcome_unknown");
            unused = runbook.shows("return-reconcile");
            assertThat(guard(agents, "ticket-9", "third")).containsEntry("verdict", "execute");
            unused = runbook.shows("return-resume");
            assertThat(client.history().retention("default").suspended()).isFalse();
        }
    }

    private static List<?> offered(AgentClient agents) {
        return (List<?>) Objects.requireNonNull(
                call(agents, "runs.poll", "{'agent':'support'}").get("runs"));
    }

    private static void pay(AgentClient agents, String ticket, String attempt) {
        Object claim = begin(agents, ticket, attempt).get("claim");
        call(
                agents,
                "guard.finish",
                "{%s,'key':'refund@%s','claim':%s,'outcome':'succeeded','output':'paid'}"
                        .formatted(step(ticket, attempt), ticket, claim));
    }

    private static Map<String, @Nullable Object> begin(AgentClient agents, String ticket, String attempt) {
        acquire(agents, ticket, attempt);
        return guard(agents, ticket, attempt);
    }

    private static void acquire(AgentClient agents, String ticket, String attempt) {
        call(
                agents,
                "runs.acquire",
                ("{'session_id':'%s','create':{},'id':'refund','is_named':true,'mode':'resume',"
                                + "'agent':'support','worker':'w','invocation':'%s','lease_ms':600000}")
                        .formatted(ticket, attempt));
    }

    private static Map<String, @Nullable Object> guard(AgentClient agents, String ticket, String attempt) {
        return call(
                agents,
                "guard.begin",
                ("{%s,'tool':'refund','holder':'h','id':'refund@%s','input':{},'digest':'d','given':'d','approval':false,"
                                + "'approval_ttl_ms':1,'claim_ms':600000,'keep_ms':600000,'settle_after_ms':0,'can_reconcile':false}")
                        .formatted(step(ticket, attempt), ticket));
    }

    private static String step(String ticket, String attempt) {
        return "'session_id':'%s','run':{'id':'refund','invocation':'%s'},'agent':'support','step':'t','call_id':'c'"
                .formatted(ticket, attempt);
    }

    private static Map<String, @Nullable Object> call(AgentClient agents, String method, String params) {
        return agents.execute(method, Json.parse(params.replace('\'', '"')).toMap())
                .toMap();
    }
}
