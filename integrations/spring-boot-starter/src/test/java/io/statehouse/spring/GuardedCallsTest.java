package io.statehouse.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.statehouse.client.Approvals;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.CallInfo;
import io.statehouse.client.runs.CallRefusedException;
import io.statehouse.client.runs.Finding;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.ResultUnavailableException;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.ToolResult;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.Positive;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

@Tag("cluster")
@Timeout(120)
class GuardedCallsTest {
    private static final BigDecimal LARGE = new BigDecimal("900.00");

    @SuppressWarnings("NullAway.Init") // The JSON mapper sets its fields.
    public static class Receipt {
        private String number;
        private OffsetDateTime at;

        public String getNumber() {
            return number;
        }

        public void setNumber(String number) {
            this.number = number;
        }

        public OffsetDateTime getAt() {
            return at;
        }

        public void setAt(OffsetDateTime at) {
            this.at = at;
        }
    }

    public static class Row {
        public String id = "A";

        @JsonIgnore
        public int amount;
    }

    static class Declined extends Exception {}

    static class Bank {
        final List<String> paid = new CopyOnWriteArrayList<>();
        final List<GuardedCallEvent> events = new CopyOnWriteArrayList<>();
        final List<String> lookedUp = new CopyOnWriteArrayList<>();
        volatile Callable<?> before = () -> null;
        volatile Callable<?> after = () -> null;
        volatile boolean isDown;

        @EventListener
        void note(GuardedCallEvent event) {
            events.add(event);
        }
    }

    @Validated
    static class Payments {
        @Autowired
        Bank bank;

        @Guarded(
                key = "#invoice",
                approval = "#amount > 500",
                reconcile = "find",
                safeErrors = {Declined.class, IllegalStateException.class},
                notes = "reason",
                settleAfter = "1ms")
        public List<Receipt> pay(String invoice, @Positive BigDecimal amount, String reason) throws Exception {
            bank.before.call();
            bank.paid.add(invoice + " " + amount + " " + reason);
            bank.after.call();
            return receipts(invoice);
        }

        Finding find(String invoice, String reason) {
            bank.lookedUp.add(reason);
            Assert.state(!bank.isDown, "the bank is down");
            return bank.paid.stream().anyMatch(one -> one.startsWith(invoice))
                    ? Finding.done(receipts(invoice))
                    : Finding.NOT_DONE;
        }

        @Guarded(key = "#id", approval = "#amount > 500")
        public void tip(String id, double amount) {
            bank.paid.add(id + amount);
        }

        @Guarded(key = "#id")
        public void wire(String id) throws Exception {
            bank.before.call();
        }

        @Guarded(key = "#row.id")
        public void book(Row row) {
            bank.paid.add("row " + row.amount);
        }

        @Guarded(key = "id", approval = "true", labels = "tenant=T(io.statehouse.spring.GuardedCallsTest).tenant()")
        public void credit(String id, List<String> lines) {
            bank.paid.add(id + lines);
        }

        @Guarded(key = "#id")
        public Object token(String id, String value) {
            bank.paid.add(id);
            return value.isEmpty() ? new Row() : value;
        }

        @Guarded(key = "#id", approval = "true")
        @PreAuthorize("hasRole('CLERK')")
        public String secured(String id) {
            bank.paid.add(id);
            return "done";
        }

        private static List<Receipt> receipts(String invoice) {
            var receipt = new Receipt();
            receipt.setNumber("R-" + invoice);
            receipt.setAt(OffsetDateTime.parse("2031-03-07T10:00+02:00"));
            return List.of(receipt);
        }
    }

    static class Account {
        @Autowired
        Bank bank;

        public final String id;

        Account(String id) {
            this.id = id;
        }

        @Guarded(key = "id + '/' + #invoice", approval = "true", receiver = "id")
        public void debit(String invoice) {
            bank.paid.add(id + " " + invoice);
        }
    }

    @Configuration
    @EnableMethodSecurity
    static class Secured {}

    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "main");

    private final Bank bank = new Bank();
    private final ApplicationContextRunner application = Applications.with(Payments.class)
            .withBean(Bank.class, () -> bank)
            .withBean(MethodValidationPostProcessor.class)
            .withBean(MeterRegistry.class, SimpleMeterRegistry::new);

    public static String tenant() {
        return TENANT.get();
    }

    @Test
    void repeatGetsTheTypedResultAndOtherArgumentsConflict() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            List<Receipt> first = payments.pay("A", BigDecimal.TEN, "due");

            assertThat(payments.pay("A", BigDecimal.TEN, "reworded"))
                    .usingRecursiveComparison()
                    .isEqualTo(first);
            assertThat(catchThrowableOfType(CallRefusedException.class, () -> payments.pay("A", BigDecimal.ONE, "due"))
                            .status())
                    .isEqualTo(ToolResult.Status.CONFLICT);
            assertThat(bank.paid).containsExactly("A 10 due");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("statehouse.guarded.calls")
                            .counters())
                    .extracting(one -> one.getId().getTag("outcome"))
                    .containsExactlyInAnyOrder("executed", "reused", "refused");
        });
    }

    @Test
    void approvedSnapshotIsExecutedByALaterInstance() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            assertThatThrownBy(() -> payments.pay("A", LARGE, "due"))
                    .isInstanceOf(RunPausedException.class)
                    .hasMessageContaining("will then run by itself");
            List<String> lines = new ArrayList<>(List.of("one"));
            assertThatThrownBy(() -> payments.credit("B", lines)).isInstanceOf(RunPausedException.class);
            lines.add("two");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("statehouse.approvals.pending")
                            .gauge()
                            .value())
                    .isEqualTo(2);
            assertThat(context.getBean(MeterRegistry.class)
                            .get("statehouse.cost.today")
                            .gauge()
                            .value())
                    .isZero();
            assertThat(JsonMapping.of(context)
                            .write(Applications.approvals(context).pending(), List.class))
                    .contains("\"invoice\":\"A\"");
            assertThat(JsonMapping.of(context).read("{\"value\":[1]}", Json.class))
                    .isEqualTo(Json.parse("{\"value\":[1]}"));
        });
        application.run(context -> {
            Applications.approveAll(context);
            await().atMost(Applications.DEADLINE)
                    .until(() -> bank.events.stream()
                                    .filter(GuardedCallEvent::isBackground)
                                    .count()
                            == 2);

            assertThat(context.getBean(Payments.class)
                            .pay("A", LARGE, "again")
                            .get(0)
                            .getNumber())
                    .isEqualTo("R-A");
            assertThat(bank.paid).containsExactlyInAnyOrder("A 900.00 due", "B[one]");
        });
    }

    @Test
    void refusedKeyNeedsAnApprovalWhateverTheAmount() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            var pause = catchThrowableOfType(RunPausedException.class, () -> payments.pay("A", LARGE, ""));
            Approvals approvals = Applications.approvals(context);
            var _ = approvals.refuse(approvals.get(pause.id()), "ada", "no");

            assertThatThrownBy(() -> payments.pay("A", LARGE, "")).isInstanceOf(CallRefusedException.class);
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.ONE, "")).isInstanceOf(RunPausedException.class);
            assertThat(bank.paid).isEmpty();
        });
    }

    @Test
    @SuppressWarnings("NullAway") // A caller may pass null.
    void callThatNeverStartedLeavesItsKeyFree() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            var row = new Row();
            row.amount = 900;
            assertThatThrownBy(() -> payments.book(row))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContaining("pass its id");
            assertThatThrownBy(() -> payments.tip("A", Double.NaN))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContaining("not a finite number");
            assertThatThrownBy(() -> payments.pay("A", null, ""))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContaining("approval");
            assertThatThrownBy(() -> payments.pay(null, BigDecimal.ONE, "")).isInstanceOf(GuardException.class);
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.ZERO, ""))
                    .isInstanceOf(ConstraintViolationException.class);
            bank.before = () -> {
                throw new Declined();
            };
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.TEN, "")).isInstanceOf(Declined.class);
            bank.before = () -> null;

            payments.pay("A", BigDecimal.ONE, "");
            payments.book(new Row());

            assertThat(bank.paid).containsExactly("A 1 ", "row 0");
        });
    }

    @Test
    void decimalsThatDifferBeyondADoubleAreOtherArguments() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            payments.pay("A", new BigDecimal("1.000000000000000001"), "");

            assertThatThrownBy(() -> payments.pay("A", new BigDecimal("1.000000000000000002"), ""))
                    .isInstanceOf(CallRefusedException.class);
            assertThat(bank.paid).containsExactly("A 1.000000000000000001 ");
        });
    }

    @Test
    void unknownOutcomeIsLookedUpAgainUntilTheBankAnswers() {
        bank.isDown = true;
        // An inner guard's exception is an IllegalStateException, but comes after the effect.
        bank.after = () -> {
            throw new GuardException("inner");
        };
        application.run(context -> {
            var pause = catchThrowableOfType(
                    RunPausedException.class,
                    () -> context.getBean(Payments.class).pay("A", BigDecimal.TEN, ""));
            assertThat(pause.kind()).isEqualTo(RunPausedException.Kind.OUTCOME_UNKNOWN);
            bank.isDown = false;

            await().atMost(Applications.DEADLINE)
                    .until(() ->
                            bank.events.stream().anyMatch(event -> event.isBackground() && event.result() != null));

            assertThat(bank.paid).hasSize(1);
        });
    }

    @Test
    void unknownOutcomeNamesItsCauseAndTheRemedies() {
        String secret = "sk-" + "a1".repeat(15);
        bank.before = () -> {
            throw new IOException("no route for " + secret);
        };
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            var pause = catchThrowableOfType(RunPausedException.class, () -> payments.wire("A"));

            assertThat(pause)
                    .hasMessageContainingAll("IOException: no route", "safeErrors", "tool reconcile 'wire/A'")
                    .hasMessageNotContaining(secret);
            assertThat(new GuardProblems().pending(pause).getDetail()).doesNotContain("no route");
            assertThatThrownBy(() -> payments.wire("A"))
                    .hasMessageContainingAll("a repeat cannot settle it", "tool reconcile 'wire/A'");
        });
    }

    @Test
    void callThatAlwaysThrowsIsRepeatedUntilTheAdvisedCommandsFreeItsKey() {
        var attempts = new AtomicInteger();
        bank.before = () -> {
            // Keeps the call from a third attempt, so that the commands do not race with it.
            bank.isDown = attempts.incrementAndGet() > 1;
            throw new IOException("numeric overflow");
        };
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            var pause = catchThrowableOfType(RunPausedException.class, () -> payments.pay("A", BigDecimal.TEN, ""));
            assertThat(pause).hasMessageContainingAll("run again by itself", "tool reconcile 'pay/A'");
            assertThat(pause.forModel("")).hasMessageContaining("run again by itself");
            Matcher cancel = Pattern.compile("runs cancel '(.+?)' (\\w+)").matcher(pause.getMessage());
            assertThat(cancel.find()).isTrue();
            await().atMost(Applications.DEADLINE)
                    .until(() -> attempts.get() == 2 && bank.events.stream().anyMatch(GuardedCallEvent::isBackground));

            context.getBean(Recorder.class).cancel(cancel.group(1), cancel.group(2), "wrong amount");
            context.getBean(StatehouseClient.class).agentLayer().tools("ada").reconcileAsFailed("pay/A", "overflow");
            bank.before = () -> null;
            payments.pay("A", BigDecimal.ONE, "corrected");
        });
        assertThat(bank.paid).containsExactly("A 1 corrected");
    }

    @Test
    void repeatAfterNotDoneExecutesItsOwnNotesUnderTheSameIdempotencyKey() {
        List<String> keys = new ArrayList<>();
        bank.before = () -> {
            keys.add(CallInfo.current().orElseThrow().idempotencyKey());
            if (keys.size() == 1) {
                throw new IOException("the reason is too long");
            }
            return null;
        };
        application.withPropertyValues("statehouse.serve=false").run(context -> {
            Payments payments = context.getBean(Payments.class);
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.TEN, "invalid"))
                    .isInstanceOf(RunPausedException.class);

            payments.pay("A", BigDecimal.TEN, "corrected");
        });
        assertThat(bank.paid).containsExactly("A 10 corrected");
        assertThat(bank.lookedUp).hasSizeGreaterThan(1).containsOnly("invalid");
        assertThat(keys).containsExactly(keys.get(0), keys.get(0));
    }

    @Test
    void repeatOfAnApprovedCallExecutesTheApprovedNotes() {
        application.withPropertyValues("statehouse.serve=false").run(context -> {
            Payments payments = context.getBean(Payments.class);
            assertThatThrownBy(() -> payments.pay("A", LARGE, "shown")).isInstanceOf(RunPausedException.class);
            Applications.approveAll(context);

            payments.pay("A", LARGE, "reworded");
        });
        assertThat(bank.paid).containsExactly("A 900.00 shown");
    }

    @Test
    void backgroundCallExecutesTheNotesOfTheLatestAttempt() {
        application.withPropertyValues("statehouse.serve=false").run(context -> {
            Payments payments = context.getBean(Payments.class);
            bank.before = () -> {
                throw new Declined();
            };
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.TEN, "invalid"))
                    .isInstanceOf(Declined.class);
            bank.before = () -> {
                throw new IOException("timeout");
            };
            assertThatThrownBy(() -> payments.pay("A", BigDecimal.TEN, "corrected"))
                    .isInstanceOf(RunPausedException.class);
        });
        bank.before = () -> null;

        application.run(context -> await().atMost(Applications.DEADLINE).until(() -> !bank.paid.isEmpty()));

        assertThat(bank.paid).containsExactly("A 10 corrected");
    }

    @Test
    void crashedCallIsFinishedByAnotherInstance() {
        var crashing = application.withPropertyValues("statehouse.lease=500ms", "statehouse.claim=500ms");
        crashing.withPropertyValues("statehouse.serve=false").run(context -> {
            bank.before = () -> {
                context.getBean(StatehouseClient.class).close();
                throw new AssertionError("crashed");
            };
            assertThatThrownBy(() -> context.getBean(Payments.class).pay("A", BigDecimal.TEN, "due"))
                    .hasMessage("crashed");
        });
        bank.before = () -> null;

        crashing.run(context -> await().atMost(Applications.DEADLINE)
                .until(() -> bank.events.stream().anyMatch(event -> event.result() != null)));

        assertThat(bank.paid).containsExactly("A 10 due");
    }

    @Test
    void resultThatWouldDifferIsNotReturned() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            String secret = "sk-" + "a1".repeat(15);
            for (String value : List.of(secret, "")) {
                String id = "id" + value.length();
                assertThat(payments.token(id, value)).isNotNull();
                assertThatThrownBy(() -> payments.token(id, value)).isInstanceOf(ResultUnavailableException.class);
            }
            assertThat(bank.paid).hasSize(2);
        });
    }

    @Test
    void callWhoseLabelCameFromItsThreadFailsInTheBackground() {
        application.run(context -> {
            TENANT.set("north");
            try {
                assertThatThrownBy(() -> context.getBean(Payments.class).credit("A", List.of()))
                        .isInstanceOf(RunPausedException.class);
                Applications.approveAll(context);
                await().atMost(Applications.DEADLINE).until(() -> bank.events.size() == 2);
                assertThat(bank.paid).isEmpty();

                context.getBean(Payments.class).credit("A", List.of());
            } finally {
                TENANT.remove();
            }
            assertThat(bank.paid).containsExactly("A[]");
        });
    }

    @Test
    void accessIsCheckedForTheCallerAndNotInTheBackground() {
        application.withUserConfiguration(Secured.class).run(context -> {
            Payments payments = context.getBean(Payments.class);
            SecurityContextHolder.getContext()
                    .setAuthentication(new TestingAuthenticationToken("ada", "", "ROLE_CLERK"));
            try {
                assertThatThrownBy(() -> payments.secured("A")).isInstanceOf(RunPausedException.class);
                Applications.approveAll(context);
                await().atMost(Applications.DEADLINE).until(() -> bank.paid.size() == 1);
                assertThat(payments.secured("A")).isEqualTo("done");
            } finally {
                SecurityContextHolder.clearContext();
            }
            assertThatThrownBy(() -> payments.secured("A")).isInstanceOf(AuthenticationException.class);
        });
    }

    @Test
    void approvedCallRunsOnItsOwnReceiver() {
        application
                .withBean("north", Account.class, () -> new Account("north"))
                .withBean("south", Account.class, () -> new Account("south"))
                .run(context -> {
                    for (String name : List.of("north", "south")) {
                        assertThatThrownBy(() ->
                                        context.getBean(name, Account.class).debit(name.substring(0, 1)))
                                .isInstanceOf(RunPausedException.class);
                    }
                    Applications.approveAll(context);
                    await().atMost(Applications.DEADLINE).until(() -> bank.paid.size() == 2);

                    assertThat(bank.paid).containsExactlyInAnyOrder("north n", "south s");
                });
    }
}
