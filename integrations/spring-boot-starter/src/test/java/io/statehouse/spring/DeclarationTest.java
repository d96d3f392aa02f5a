package io.statehouse.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.langchain4j.agent.tool.Tool;
import io.statehouse.client.runs.Finding;
import jakarta.annotation.PostConstruct;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.mockito.Mockito;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.context.request.async.DeferredResult;

/** A method that cannot be guarded as it is declared stops the application. */
class DeclarationTest {
    enum Way {
        CARD,
        WIRE
    }

    record Order(String id, BigDecimal amount, Way way) {}

    static class UnknownParameter {
        @Guarded(key = "#invoise")
        public void pay(String invoice) {}
    }

    static class UnknownProperty {
        @Guarded(key = "#order.number")
        public void pay(Order order) {}
    }

    static class Unparsable {
        @Guarded(key = "#id", approval = "#amount >")
        public void pay(String id, int amount) {}
    }

    static class MissingHash {
        @Guarded(key = "#id", approval = "amount > 5")
        public void pay(String id, int amount) {}
    }

    static class NoCondition {
        @Guarded(key = "#id", approval = "#amount")
        public void pay(String id, int amount) {}
    }

    static class EnumAsText {
        @Guarded(key = "#order.id", approval = "#order.way == 'WIRE'")
        public void pay(Order order) {}
    }

    static class Quotient {
        @Guarded(key = "#invoice", approval = "#cents / 100 > 1000")
        public void pay(String invoice, BigDecimal cents) {}
    }

    static class Product {
        @Guarded(key = "#invoice", approval = "#quantity * #cents > 100000")
        public void pay(String invoice, int quantity, int cents) {}
    }

    static class AmountAsText {
        @Guarded(key = "#id", approval = "#amount > '500'")
        public void pay(String id, String amount) {}
    }

    static class TextAsNumber {
        @Guarded(key = "#id", approval = "#amount > 500")
        public void pay(String id, String amount) {}
    }

    static class ObjectAsKey {
        @Guarded(key = "#order")
        public void pay(Order order) {}
    }

    static class ConstantKey {
        @Guarded(key = "'id'")
        public void pay(String id) {}
    }

    static class Sum {
        @Guarded(key = "#shop + #order")
        public void pay(int shop, int order) {}
    }

    static class Difference {
        @Guarded(key = "#shop-#order")
        public void pay(int shop, int order) {}
    }

    static class Unseparated {
        @Guarded(key = "'order/' + #shop + '' + #order")
        public void pay(String shop, String order) {}
    }

    static class ObjectInKey {
        @Guarded(key = "'order/' + #order")
        public void pay(Order order) {}
    }

    @EnableTransactionManagement
    static class CommitsSafeError {
        @Guarded(key = "#id", safeErrors = IOException.class)
        @Transactional
        public void pay(String id) {}
    }

    @EnableTransactionManagement
    static class CommitsBesideItsEffect {
        @Guarded(key = "#id", safeErrors = IOException.class, external = true)
        @Transactional
        public void pay(String id) {}
    }

    static class CachedLookup {
        @Guarded(key = "#id", reconcile = "find")
        public void pay(String id) {}

        @Cacheable("payments")
        public Finding find(String id) {
            return Finding.NOT_DONE;
        }
    }

    static class AtStartup {
        @Guarded(key = "T(java.time.Year).now()")
        @PostConstruct
        public void pay() {}
    }

    static class Initializing implements InitializingBean {
        @Guarded(key = "T(java.time.Year).now()")
        @Override
        public void afterPropertiesSet() {}
    }

    @Scope("prototype")
    static class Prototype extends Payer {}

    static class Deferred {
        @Guarded(key = "#id")
        public DeferredResult<String> pay(String id) {
            return new DeferredResult<>();
        }
    }

    static class LaterInResponse {
        @Guarded(key = "#id")
        public ResponseEntity<CompletableFuture<String>> pay(String id) {
            return ResponseEntity.ok(new CompletableFuture<>());
        }
    }

    static class NoLookup {
        @Guarded(key = "#id", reconcile = "find")
        public void pay(String id) {}
    }

    static class VagueLookup {
        @Guarded(key = "#id", reconcile = "find")
        public void pay(String id) {}

        public boolean find(String id) {
            return false;
        }
    }

    static class Hidden {
        @Guarded(key = "#id")
        @SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // Only its declaration is tested.
        private void pay(String id) {}
    }

    static class Fixed {
        @Guarded(key = "#id")
        public final void pay(String id) {}
    }

    static final class FixedClass {
        @Guarded(key = "#id")
        public void pay(String id) {}
    }

    static class Later {
        @Guarded(key = "#id")
        public CompletableFuture<String> pay(String id) {
            return new CompletableFuture<>();
        }
    }

    static class Overloaded {
        @Guarded(key = "#id")
        public void pay(String id) {}

        @Guarded(key = "#id")
        public void pay(String id, int amount) {}
    }

    @Lazy
    static class LazyMistake {
        @Guarded(key = "#nothing")
        public void pay(String id) {}
    }

    static class Payer {
        @Guarded(key = "#id")
        public void pay(String id) {}
    }

    static class Direct extends Payer {
        public void payAll(boolean isFirst) {
            pay(isFirst ? "a" : "b");
        }
    }

    static class InLambda extends Payer {
        public void payAll(List<String> ids) {
            ids.forEach(id -> pay(id));
        }
    }

    static class ByReference extends Payer {
        public void payAll(List<String> ids) {
            ids.forEach(this::pay);
        }
    }

    static class ByParent extends Payer {
        public void payAll() {
            super.pay("a");
        }
    }

    static class InInnerClass extends Payer {
        public Runnable later() {
            return new Runnable() {
                @Override
                public void run() {
                    pay("a");
                }
            };
        }
    }

    interface Batch<T> {
        void pay(T id);

        default void payAll(List<T> ids) {
            for (T id : ids) {
                pay(id);
            }
        }
    }

    static class ByInterface implements Batch<String> {
        @Override
        @Guarded(key = "#id")
        public void pay(String id) {}
    }

    static class OffersItself {
        @Guarded(key = "#id")
        @Tool
        public void pay(String id) {}

        public List<Object> tools() {
            return List.of(this);
        }
    }

    static class Registers extends Payer {
        public void register(Map<String, Payer> registry) {
            registry.put("card", this);
        }
    }

    static class InOwnField extends Payer {
        private final Payer self = this;

        public void payAll() {
            self.pay("a");
        }
    }

    static class InStaticField extends Payer {
        private static @Nullable Payer instance;

        public void publish() {
            instance = this;
        }

        static @Nullable Payer instance() {
            return instance;
        }
    }

    static class ByResult extends Payer {
        public void payAll() {
            self().pay("a");
        }

        private Payer self() {
            return this;
        }
    }

    static class ByHelper extends Payer {
        public void payAll(List<String> ids) {
            payEach(1L, this, ids);
        }

        private static void payEach(long batch, Payer payer, List<String> ids) {
            ids.forEach(id -> payer.pay(batch + id));
        }
    }

    static class ByOtherObject extends Payer {
        public Object batch() {
            return new Job(this);
        }
    }

    record Job(Payer payer) {}

    static class Valid extends Payer {
        @Autowired
        @Lazy
        Valid self;

        public int getLimit() {
            return 5;
        }

        @Override
        public void pay(String id) {
            super.pay(id);
        }

        @Guarded(
                key = "#order.id + '/' + #order.way.name()",
                approval =
                        "1L * #order.amount * limit > 5 * 100 or #order.amount > limit or #order.amount > ${limit:7} or #order.way == T(io.statehouse.spring.DeclarationTest.Way).WIRE or !#all.?[amount > 3].isEmpty()")
        public void order(Order order, List<Order> all) {}

        public void payAll() {
            self.pay("a");
            Valid proxy = self;
            List.of("b").forEach(id -> proxy.pay(id));
        }

        public Valid announce(ApplicationEventPublisher events) {
            LoggerFactory.getLogger(getClass()).debug("{}", this);
            events.publishEvent(new PayloadApplicationEvent<>(this, "paid by " + this));
            new Runnable() {
                @Override
                public void run() {
                    payAll();
                }
            }.run();
            return this;
        }
    }

    static class InCycle extends Payer {
        @Autowired
        InCycle self;
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(UnknownParameter.class, "no parameter invoise"),
                Arguments.of(UnknownProperty.class, "no public property number"),
                Arguments.of(Unparsable.class, "'#amount >' is wrong"),
                Arguments.of(MissingHash.class, "the parameter is #amount"),
                Arguments.of(NoCondition.class, "must be true or false"),
                Arguments.of(EnumAsText.class, "use name()"),
                Arguments.of(AmountAsText.class, "orders numbers as text"),
                Arguments.of(TextAsNumber.class, "convert the text"),
                Arguments.of(Quotient.class, "rounds the quotient"),
                Arguments.of(Product.class, "can overflow an int"),
                Arguments.of(ObjectAsKey.class, "must be text"),
                Arguments.of(ConstantKey.class, "reads no parameter"),
                Arguments.of(Sum.class, "without a separator"),
                Arguments.of(Difference.class, "without a separator"),
                Arguments.of(Unseparated.class, "without a separator"),
                Arguments.of(ObjectInKey.class, "#order is a Order"),
                Arguments.of(CommitsSafeError.class, "rollbackFor"),
                Arguments.of(CachedLookup.class, "@Cacheable"),
                Arguments.of(AtStartup.class, "lifecycle callback"),
                Arguments.of(Initializing.class, "lifecycle callback"),
                Arguments.of(Prototype.class, "set receiver"),
                Arguments.of(Deferred.class, "outlast the claim"),
                Arguments.of(LaterInResponse.class, "outlast the claim"),
                Arguments.of(NoLookup.class, "0 methods"),
                Arguments.of(VagueLookup.class, "must return a Finding"),
                Arguments.of(Hidden.class, "cannot intercept"),
                Arguments.of(Fixed.class, "cannot intercept"),
                Arguments.of(FixedClass.class, "its class is final"),
                Arguments.of(Later.class, "outlast the claim"),
                Arguments.of(Overloaded.class, "set name"),
                Arguments.of(LazyMistake.class, "no parameter nothing"),
                Arguments.of(Direct.class, "payAll calls it through this"),
                Arguments.of(InLambda.class, "through this"),
                Arguments.of(ByReference.class, "through this"),
                Arguments.of(ByParent.class, "through this"),
                Arguments.of(InInnerClass.class, "run calls it through this"),
                Arguments.of(ByInterface.class, "through this"),
                Arguments.of(InOwnField.class, "payAll calls it through this"),
                Arguments.of(ByResult.class, "payAll calls it through this"),
                Arguments.of(ByHelper.class, "through this"),
                Arguments.of(Registers.class, "passes this to Map.put"),
                Arguments.of(InStaticField.class, "instance passes this to its caller"),
                Arguments.of(ByOtherObject.class, "passes this to DeclarationTest$Job"),
                Arguments.of(OffersItself.class, "pass the injected bean"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeStopsTheApplication(Class<?> bean, String message) {
        application(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Cannot guard")
                        .hasStackTraceContaining(message));
    }

    @Test
    void injectedReferenceAndRichExpressionsAreAccepted() {
        application(Valid.class)
                .run(context -> assertThat(AopUtils.isAopProxy(context.getBean(Valid.class)))
                        .isTrue());
    }

    @Test
    void transactionMayCommitAfterASafeErrorOfAnExternalEffect() {
        application(CommitsBesideItsEffect.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static Stream<Arguments> threadState() {
        var payer = application(Payer.class);
        return Stream.of(
                Arguments.of(
                        payer.withBean(DataSource.class, () -> Mockito.mock(AbstractRoutingDataSource.class)),
                        "AbstractRoutingDataSource"),
                Arguments.of(
                        payer.withBean("cart", Object.class, Object::new, bean -> bean.setScope("session")),
                        "cart has the scope session"),
                Arguments.of(inPackage("io.statehouse.spring.bank"), ".class uses ThreadLocal"),
                Arguments.of(inPackage("org.springframework.security.concurrent"), "uses SecurityContextHolder"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("threadState")
    void threadStateStopsTheApplicationUntilItIsCarriedOrIgnored(ApplicationContextRunner application, String message) {
        application.run(context -> assertThat(context).getFailure().hasMessageContainingAll(message, "CallerContext"));
        application
                .withPropertyValues("statehouse.ignore-thread-state=true")
                .run(context -> assertThat(context).hasNotFailed());
        application
                .withBean(CallerContext.class, () -> (tenant, user, call) -> call.run())
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void packageWithoutThreadStateNeedsNoDeclaration() {
        inPackage("org.springframework.util.backoff")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void toolThatIsCreatedWithNewStopsTheApplication() {
        for (String name : List.of("inline", "field")) {
            inPackage("io.statehouse.tooling." + name)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContainingAll("Cannot guard Refunds", name, "make it a bean"));
        }
        inPackage("io.statehouse.tooling.bean")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void circularReferenceGetsTheGuardedBean() {
        application(InCycle.class).withAllowCircularReferences(true).run(context -> {
            InCycle bean = context.getBean(InCycle.class);
            assertThat(((InCycle) requireNonNull(GuardedProxy.of(bean)).target()).self)
                    .isSameAs(bean);
        });
    }

    @Test
    void onlyAMockMayBeRegisteredAsAnInstance() {
        application(Object.class)
                .withInitializer(
                        context -> context.getBeanFactory().registerSingleton("payer", Mockito.mock(Payer.class)))
                .run(context -> assertThat(context).hasNotFailed());
        for (Payer real : List.of(new Payer(), Mockito.spy(new Payer()))) {
            application(Object.class)
                    .withInitializer(context -> context.getBeanFactory().registerSingleton("payer", real))
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("as an instance"));
        }
    }

    @Test
    void secondBeanOfAClassNeedsAReceiver() {
        application(Payer.class)
                .withBean("other", Payer.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("set receiver"));
    }

    @Test
    @SuppressWarnings("NullAway") // Without a local directory, the node is not used.
    void thereIsNoDefaultNode() {
        var settings = new Binder(List.of()).bindOrCreate("statehouse", StatehouseSettings.class);

        assertThatThrownBy(() -> settings.options(Map.of(), null)).hasMessageContaining("Statehouse has no node");
    }

    private static ApplicationContextRunner inPackage(String name) {
        return application(Payer.class)
                .withInitializer(context -> AutoConfigurationPackages.register((BeanDefinitionRegistry) context, name));
    }

    /** No request is made, so this needs no node. */
    private static ApplicationContextRunner application(Class<?> bean) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(GuardAutoConfiguration.class))
                .withPropertyValues("statehouse.addresses=127.0.0.1:1", "statehouse.serve=false")
                .withUserConfiguration(bean);
    }
}
