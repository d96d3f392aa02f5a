package io.statehouse.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.runs.CallRefusedException;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.RunPausedException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Equal calls have one key and one snapshot, and values that a copy cannot stand for are refused. */
@Tag("cluster")
@Timeout(120)
class GuardedArgumentsTest {
    @Retention(RetentionPolicy.RUNTIME)
    @interface Entity {}

    @Entity
    public static class Invoice {
        public String id = "A";
    }

    record Line(String item, Set<String> tags, List<String> steps) {}

    static class Bank {
        final List<String> paid = new CopyOnWriteArrayList<>();
    }

    static class Payments {
        @Autowired
        Bank bank;

        @Guarded(key = "#id")
        public void order(String id, Set<Line> lines) {
            lines.forEach(line -> bank.paid.add(line.item() + line.steps()));
        }

        @Guarded(key = "#id")
        public void drain(String id, Collection<String> accounts) {
            bank.paid.add(accounts.toString());
        }

        @Guarded(key = "#shares.toString()")
        public void split(Map<String, Integer> shares) {
            bank.paid.add(shares.toString());
        }

        @Guarded(key = "#line.item + '/' + #amount")
        public void charge(Line line, BigDecimal amount) {
            bank.paid.add(line.item());
        }

        @Guarded(key = "#id")
        public void settle(String id, List<Invoice> invoices) {
            bank.paid.add(id);
        }

        @Guarded(key = "#id")
        public void note(String id, List<String> notes) {
            notes.add("paid");
        }

        @Guarded(key = "#id")
        @SuppressWarnings("FutureReturnValueIgnored") // The guard must find a future that the type hides.
        public Object start(String id) {
            return new CompletableFuture<String>();
        }
    }

    private final Bank bank = new Bank();

    @Test
    void setsInAnotherOrderAreTheSameCall() {
        run(payments -> {
            payments.order("A", unordered(line("tea", "x", "y"), line("cup", "y", "x")));
            payments.order("A", unordered(line("cup", "x", "y"), line("tea", "y", "x")));
        });
        assertThat(bank.paid).containsExactlyInAnyOrder("tea[pack, bill]", "cup[pack, bill]");
    }

    @Test
    void orderedCollectionsKeepTheirOrder() {
        run(payments -> {
            payments.drain("A", List.of("b", "a"));
            payments.drain("B", new LinkedHashSet<>(List.of("d", "c")));

            assertThatThrownBy(() -> payments.drain("A", List.of("a", "b"))).isInstanceOf(CallRefusedException.class);
        });
        assertThat(bank.paid).containsExactly("[b, a]", "[d, c]");
    }

    @Test
    void mapInAnotherOrderHasTheSameKey() {
        run(payments -> {
            for (List<String> names : List.of(List.of("b", "a"), List.of("a", "b"))) {
                Map<String, Integer> shares = new LinkedHashMap<>();
                names.forEach(name -> shares.put(name, 1));
                payments.split(shares);
            }
        });
        assertThat(bank.paid).containsExactly("{b=1, a=1}");
    }

    @Test
    @SuppressWarnings("NullAway") // A caller may pass null.
    void eachPartOfAKeyFollowsTheRulesOfAKey() {
        run(payments -> {
            payments.charge(line("tea"), new BigDecimal("9"));
            payments.charge(line("tea"), new BigDecimal("9.00"));

            assertThatThrownBy(() -> payments.charge(line(null), BigDecimal.ONE))
                    .hasMessageContaining("#line.item is null");
        });
        assertThat(bank.paid).containsExactly("tea");
    }

    @Test
    void entityInsideAnArgumentIsRefused() {
        run(payments -> assertThatThrownBy(() -> payments.settle("A", List.of(new Invoice())))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("pass its id"));
        assertThat(bank.paid).isEmpty();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void changeToAnArgumentIsReported(CapturedOutput log) {
        run(payments -> payments.note("A", List.of()));

        assertThat(log.getAll()).contains("note changed its copy of the argument notes");
    }

    @Test
    void undeclaredFutureIsNoResult() {
        run(payments -> assertThatThrownBy(() -> payments.start("A"))
                .isInstanceOf(RunPausedException.class)
                .hasMessageContaining("outlast the claim"));
    }

    private static Line line(String item, String... tags) {
        return new Line(item, unordered(tags), List.of("pack", "bill"));
    }

    /** Returns a set that promises no order, like {@code Set.of}, and has the given one. */
    @SafeVarargs
    @SuppressWarnings("varargs") // List.of only copies the array.
    private static <T> Set<T> unordered(T... items) {
        return new AbstractSet<>() {
            @Override
            public Iterator<T> iterator() {
                return List.of(items).iterator();
            }

            @Override
            public int size() {
                return items.length;
            }
        };
    }

    private void run(Consumer<Payments> test) {
        Applications.with(Payments.class)
                .withBean(Bank.class, () -> bank)
                .run(context -> test.accept(context.getBean(Payments.class)));
    }
}
