package io.statehouse.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Run;
import io.statehouse.client.runs.RunOptions;
import io.statehouse.client.runs.RunPausedException;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs a whole application, with a real database and the test support. */
@Tag("cluster")
@SpringBootTest(
        classes = GuardedTransactionsTest.Books.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "server.address=127.0.0.1",
            "statehouse.local=unused",
            "statehouse.ignore-thread-state=true",
            "spring.ai.mcp.server.enabled=false",
            "spring.main.banner-mode=off"
        })
@AutoConfigureStatehouse
class GuardedTransactionsTest {
    @SpringBootConfiguration
    @EnableAutoConfiguration(
            excludeName = "org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration")
    @Import({Credits.class, Page.class})
    static class Books {}

    static class Credits {
        @Autowired
        JdbcTemplate database;

        @Guarded(key = "#id", approval = "#id.startsWith('large')")
        @Transactional
        public String credit(String id, String end) {
            database.update("insert into credit values (?)", id);
            if (end.equals("rollback")) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            } else if (end.equals("failure")) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        throw new IllegalStateException("a constraint fails at the flush");
                    }
                });
            }
            return "credited";
        }

        @Guarded(key = "#id")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void creditAlone(String id) {
            database.update("insert into credit values (?)", id);
        }

        @Guarded(key = "#id")
        @Transactional
        public void creditDespiteError(String id) {
            database.update("insert into credit values (?)", id);
            assertThatThrownBy(() -> database.update("insert into credit values (?)", "too long".repeat(9)))
                    .isInstanceOf(DataAccessException.class);
        }

        @Guarded(key = "#id", safeErrors = IllegalArgumentException.class)
        @Transactional
        public void creditAndNotify(String id) {
            database.update("insert into credit values (?)", id);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new IllegalArgumentException("the customer has no address");
                }
            });
        }

        @Guarded(key = "#id", safeErrors = IOException.class)
        @Transactional(rollbackFor = IOException.class, noRollbackFor = EOFException.class)
        public void creditAndFail(String id) throws IOException {
            database.update("insert into credit values (?)", id);
            throw id.equals("committed") ? new EOFException() : new IOException();
        }

        @Guarded(key = "#id", external = true)
        public String mail(String id) {
            return UUID.randomUUID().toString();
        }
    }

    @RestController
    static class Page {
        @Autowired
        Credits credits;

        @GetMapping("/credit")
        String credit() {
            return credits.credit("large-web", "");
        }
    }

    @Autowired
    Credits credits;

    @Autowired
    JdbcTemplate database;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    ApplicationContext context;

    @BeforeEach
    void createTable() {
        database.execute("create table if not exists credit(id varchar(20))");
        database.execute("delete from credit");
    }

    @Test
    void callInsideTheCallersTransactionIsRefused() {
        assertThatThrownBy(() -> transactions.execute(status -> credits.credit("inside", "")))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("external = true");

        assertThat(credits.credit("inside", "")).isEqualTo(credits.credit("inside", ""));
        assertThat(rows("inside")).isEqualTo(1);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void recordersToolInsideTheCallersTransactionGetsOneWarning(CapturedOutput log) throws Exception {
        try (Recorder recorder = Recorder.builder(context.getBean(StatehouseClient.class), "support")
                .guard("refund", Guard.perKey(arguments -> arguments.text("id")))
                .build()) {
            Run run = recorder.open("s", RunOptions.DEFAULT);
            Consumer<String> refund = id -> assertThatCode(() ->
                            run.callTool(id, "refund", Json.of(Map.of("id", id)), valid -> {}, () -> Json.of("paid")))
                    .doesNotThrowAnyException();
            refund.accept("A");
            assertThat(log.getAll()).doesNotContain("refund was called inside");

            transactions.executeWithoutResult(status -> List.of("B", "C").forEach(refund));
            run.complete();
        }

        assertThat(log.getAll())
                .containsOnlyOnce("refund was called inside a transaction")
                .contains("@Guarded");
    }

    @Test
    void resultIsNotStoredUnlessItsTransactionCommits() {
        for (String end : List.of("rollback", "failure", "rollback", "failure")) {
            var pause = catchThrowableOfType(RunPausedException.class, () -> credits.credit(end, end));

            assertThat(pause.kind()).isEqualTo(RunPausedException.Kind.OUTCOME_UNKNOWN);
            assertThat(rows(end)).isZero();
        }
    }

    /** H2 commits such a transaction, and PostgreSQL rolls it back without an error. */
    @Test
    void caughtFailureOfAStatementIsNoSuccessUnlessItsTransactionCommits() {
        Throwable failure = catchThrowable(() -> credits.creditDespiteError("caught"));

        assertThat(rows("caught")).isEqualTo(failure == null ? 1 : 0);
    }

    @Test
    void safeErrorAfterTheCommitDoesNotFreeTheKey() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> credits.creditAndNotify("notified")).isInstanceOf(RunPausedException.class);
        }

        assertThat(rows("notified")).isEqualTo(1);
    }

    @Test
    void safeErrorFreesTheKeyOnlyAfterARollback() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> credits.creditAndFail("undone")).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> credits.creditAndFail("committed")).isInstanceOf(RunPausedException.class);
        }

        assertThat(rows("undone")).isZero();
        assertThat(rows("committed")).isEqualTo(1);
    }

    @Test
    void externalAndIndependentEffectsOutliveTheCallersRollback() {
        String sent = transactions.execute(status -> {
            status.setRollbackOnly();
            credits.creditAlone("alone");
            return credits.mail("A");
        });
        credits.creditAlone("alone");

        assertThat(credits.mail("A")).isEqualTo(sent);
        assertThat(rows("alone")).isEqualTo(1);
    }

    @Test
    void pendingRequestIsAProblemAndCommitsAfterItsApproval() throws Exception {
        var address =
                URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/credit");
        var response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(Json.parse(response.body()).toMap())
                .containsEntry("call", "pending")
                .containsEntry("reason", "approval");

        Applications.approveAll(context);

        await().atMost(Applications.DEADLINE).until(() -> rows("large-web") == 1);
    }

    private long rows(String id) {
        return requireNonNull(database.queryForObject("select count(*) from credit where id = ?", Long.class, id));
    }
}
