package io.statehouse.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunPausedException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** A background call has its caller's tenant and user, and its advice cannot complete it. */
@Tag("cluster")
@Timeout(120)
class GuardedBackgroundTest {
    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "main");
    private static final ThreadLocal<String> USER = new ThreadLocal<>();

    static class Callers implements CallerContext {
        @Override
        public String tenant() {
            return TENANT.get();
        }

        @Override
        public String user() {
            return USER.get();
        }

        @Override
        public void runAs(@Nullable String tenant, @Nullable String user, Runnable call) {
            TENANT.set(tenant);
            USER.set(user);
            try {
                call.run();
            } finally {
                TENANT.remove();
                USER.remove();
            }
        }
    }

    static class ForgetsTheTenant extends Callers {
        @Override
        public void runAs(@Nullable String tenant, @Nullable String user, Runnable call) {
            super.runAs("main", user, call);
        }
    }

    static class Bank {
        final List<String> paid = new CopyOnWriteArrayList<>();
    }

    @EnableAsync
    @EnableCaching
    static class Payments {
        @Autowired
        Bank bank;

        @Guarded(key = "#id", approval = "#id == 'large'")
        public void pay(String id) {
            bank.paid.add(id + " " + TENANT.get() + " " + USER.get());
        }

        @Guarded(key = "#id", ignore = "work", executeApproved = false)
        public void within(String id, Runnable work) {
            work.run();
        }

        @Async
        @Guarded(key = "#id", approval = "true")
        public void mail(String id) {
            bank.paid.add(id);
        }

        @Cacheable("receipts")
        @Guarded(key = "#id", approval = "true")
        public String cached(String id) {
            bank.paid.add(id);
            return "receipt";
        }
    }

    private final Bank bank = new Bank();
    private final Callers callers = new Callers();
    private final ApplicationContextRunner application = Applications.with(Payments.class)
            .withBean(Bank.class, () -> bank)
            .withBean(CacheManager.class, () -> new ConcurrentMapCacheManager());
    private volatile MethodInterceptor aspect = MethodInvocation::proceed;

    @Test
    void approvedCallRunsAsItsCaller() {
        application.withBean(Callers.class).run(context -> {
            for (String tenant : List.of("north", "south")) {
                callers.runAs(tenant, "ada", () -> pause(context));
            }
            Applications.approveAll(context);

            await().atMost(Applications.DEADLINE).until(() -> !bank.paid.isEmpty());
            assertThat(bank.paid.get(0)).endsWith("th ada");
            await().atMost(Applications.DEADLINE).until(() -> bank.paid.size() == 2);
            assertThat(bank.paid).containsExactlyInAnyOrder("large north ada", "large south ada");
        });
    }

    @Test
    void keysBelongToATenantAndAreSharedByItsUsers() {
        application.withBean(Callers.class).run(context -> {
            Runnable call = () -> context.getBean(Payments.class).pay("A");
            callers.runAs("north", "ada", call);
            callers.runAs("north", "bob", call);
            callers.runAs("south", "bob", call);
        });
        assertThat(bank.paid).containsExactly("A north ada", "A south bob");
    }

    @Test
    void contextThatIsNotRestoredFailsTheCallBeforeItsEffect() {
        application.withBean(ForgetsTheTenant.class).run(context -> {
            callers.runAs(
                    "north",
                    "ada",
                    () -> assertThat(finished(context, pause(context))).isEqualTo(RunInfo.Status.FAILED));
        });
        assertThat(bank.paid).isEmpty();
    }

    @Test
    void stepOfAnotherTenantsRunIsRefused() {
        application.withBean(Callers.class).run(context -> {
            Payments payments = context.getBean(Payments.class);
            Runnable lostTenant = () -> callers.runAs(
                    "main",
                    "ada",
                    () -> assertThatThrownBy(() -> payments.pay("B"))
                            .isInstanceOf(GuardException.class)
                            .hasMessageContaining("caller_tenant=north"));

            callers.runAs(
                    "north",
                    "ada",
                    () -> payments.within("A", () -> {
                        payments.pay("A");
                        lostTenant.run();
                    }));
        });
        assertThat(bank.paid).containsExactly("A north ada");
    }

    @Test
    void adviceThatSkipsAnApprovedCallDoesNotCompleteIt() {
        var advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> aspect.invoke(call));
        advisor.setMappedName("pay");
        application
                .withBean(Advisor.class, () -> advisor, bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE))
                .run(context -> {
                    RunPausedException pause = pause(context);
                    aspect = openCircuit -> null;
                    assertThat(finished(context, pause)).isEqualTo(RunInfo.Status.FAILED);
                    aspect = MethodInvocation::proceed;

                    context.getBean(Payments.class).pay("large");
                });
        assertThat(bank.paid).hasSize(1);
    }

    @Test
    void asynchronousAndCachedMethodsRunOnceAfterTheirApproval() {
        application.run(context -> {
            Payments payments = context.getBean(Payments.class);
            payments.mail("mail");
            assertThatThrownBy(() -> payments.cached("cached")).isInstanceOf(RunPausedException.class);
            await().atMost(Applications.DEADLINE)
                    .until(() -> Applications.approvals(context).pending().size() == 2);
            assertThat(bank.paid).isEmpty();
            Applications.approveAll(context);
            await().atMost(Applications.DEADLINE).until(() -> bank.paid.size() == 2);

            assertThat(payments.cached("cached")).isEqualTo("receipt");
            assertThat(bank.paid).containsExactlyInAnyOrder("mail", "cached");
        });
    }

    private static RunPausedException pause(ApplicationContext context) {
        return catchThrowableOfType(
                RunPausedException.class, () -> context.getBean(Payments.class).pay("large"));
    }

    /** Approves a call, and returns the status with which its run ends. */
    private static RunInfo.Status finished(ApplicationContext context, RunPausedException pause) {
        Applications.approveAll(context);
        return await().atMost(Applications.DEADLINE)
                .until(
                        () -> context.getBean(Recorder.class)
                                .runs(pause.sessionId())
                                .get(0)
                                .status(),
                        status -> status == RunInfo.Status.FAILED || status == RunInfo.Status.COMPLETED);
    }
}
