package io.statehouse.springai;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardedFunction;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunInfo.Status;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.model.ToolContext;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;

/**
 * Runs each generated agent once straight through, and once with pauses and a crash, continued by workers that share only the
 * cluster with it. Both must have the same effects and model requests. Set {@code -Dseeds} for more.
 */
@StatehouseTest
@Tag("cluster")
@Timeout(120)
class ResumedRunDifferentialTest {
    private static final List<String> TOOLS = List.of("pay", "payWithFallback", "payAndNotify");
    private static final List<String> SETTINGS = List.of(
            "context", "context_object", "model_option", "instructions", "tool", "filter", "filter_text", "hook");

    record Call(String tool, String order) {}

    record Payment(String order, String tenant) {}

    /** @param plans the parallel calls of each response */
    record Program(
            List<List<Call>> plans,
            Map<String, String> settings,
            Set<String> approved,
            int crashAt,
            boolean isStreamed) {
        static Program of(int seed) {
            var random = new Random(seed * 7919L);
            List<List<Call>> plans = new ArrayList<>();
            Set<String> approved = new HashSet<>();
            for (int step = 1 + random.nextInt(3); step > 0; step--) {
                List<Call> calls = new ArrayList<>();
                for (int call = 1 + random.nextInt(2); call > 0; call--) {
                    calls.add(new Call(TOOLS.get(random.nextInt(TOOLS.size())), step + "-" + call));
                    if (random.nextInt(3) > 0) {
                        approved.add(step + "-" + call);
                    }
                }
                plans.add(calls);
            }
            Map<String, String> settings = new TreeMap<>();
            SETTINGS.stream().filter(kind -> random.nextInt(4) == 0).forEach(kind -> settings.put(kind, "north"));
            return new Program(plans, settings, approved, random.nextInt(2 * plans.size() + 2), random.nextInt(3) == 0);
        }
    }

    static final class Declined extends RuntimeException {
        Declined(String message) {
            super(message);
        }
    }

    /** All that outlives a process. A card is declined once, and retrieval finds other text each time. */
    static final class World {
        final List<String> effects = new CopyOnWriteArrayList<>();
        final List<String> requests = new CopyOnWriteArrayList<>();
        final Set<String> declined = ConcurrentHashMap.newKeySet();
        final AtomicInteger retrievals = new AtomicInteger();
    }

    /** One instance of the application. */
    static final class Shop implements ChatModel, CallAdvisor {
        final Recorder recorder;
        final ChatClient chat;
        Runnable crash = () -> {};
        private final Program program;
        private final World world;
        private final GuardedFunction<Payment, String> payment;
        private final GuardedFunction<Payment, String> card;
        private final GuardedFunction<Payment, String> wallet;
        private final GuardedFunction<Payment, String> notice;

        Shop(StatehouseClient client, Duration lease, Program program, World world, Set<String> approved) {
            this.program = program;
            this.world = world;
            recorder = Recorder.builder(client, "shop").lease(lease).build();
            Guard once = Guard.perKey(arguments -> arguments.text("order"));
            payment = effect("payment", once.approval(arguments -> approved.contains(arguments.text("order"))));
            card = effect("card", once.safeError(Declined.class));
            wallet = effect("wallet", once);
            notice = effect("notice", once);
            chat = StatehouseRuns.install(ChatClient.builder(this), recorder, this)
                    .defaultToolContext(Map.of("tenant", "main"))
                    .defaultAdvisors(Chats.augmenting(
                            request -> request.context().get("filter") + "~" + world.retrievals.incrementAndGet()))
                    .defaultAdvisors(program.isStreamed() ? List.of() : List.of(this))
                    .build();
        }

        private GuardedFunction<Payment, String> effect(String name, Guard guard) {
            return recorder.guard(name, guard, String.class, (Payment one) -> {
                if (name.equals("card") && world.declined.add(one.order())) {
                    throw new Declined("no funds");
                }
                world.effects.add(name + " " + one);
                return name;
            });
        }

        @Tool(description = "Pays")
        String pay(String order, ToolContext context) {
            return payment.apply(of(order, context));
        }

        @Tool(description = "Takes a deposit, and pays")
        String payWithFallback(String order, ToolContext context) {
            try {
                card.apply(of(order, context));
            } catch (Declined declined) {
                wallet.apply(of(order, context));
            }
            return pay(order, context);
        }

        @Tool(description = "Pays, and reports that")
        String payAndNotify(String order, ToolContext context) {
            try {
                return pay(order, context);
            } finally {
                notice.apply(of(order, context));
            }
        }

        private static Payment of(String order, ToolContext context) {
            return new Payment(order, String.valueOf(context.getContext().get("tenant")));
        }

        @Override
        public ChatOptions getOptions() {
            return ToolCallingChatOptions.builder().model("default").build();
        }

        @Override
        public ChatResponse call(Prompt prompt) {
            int step = (int) prompt.getInstructions().stream()
                    .filter(AssistantMessage.class::isInstance)
                    .count();
            if (step == program.crashAt()) {
                crash.run();
            }
            world.requests.add(step + " " + TenantShop.seen(prompt));
            List<AssistantMessage.ToolCall> calls = step == program.plans().size()
                    ? List.of()
                    : program.plans().get(step).stream()
                            .map(call -> new AssistantMessage.ToolCall(
                                    UUID.randomUUID().toString(),
                                    "function",
                                    call.tool(),
                                    "{\"order\":\"" + call.order() + "\"}"))
                            .toList();
            return new ChatResponse(List.of(new Generation(AssistantMessage.builder()
                    .content(calls.isEmpty() ? "done" : "")
                    .toolCalls(calls)
                    .build())));
        }

        @Override
        public Flux<ChatResponse> stream(Prompt prompt) {
            return Flux.defer(() -> Flux.just(call(prompt)));
        }

        /** Falls back to another model, as an advisor that catches every exception would after a pause. */
        @Override
        public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
            try {
                return chain.copy(this).nextCall(request);
            } catch (RunPausedException pause) {
                ChatOptions other = requireNonNull(request.prompt().getOptions())
                        .mutate()
                        .model("fallback")
                        .build();
                return chain.copy(this)
                        .nextCall(request.mutate()
                                .prompt(new Prompt(request.prompt().getInstructions(), other))
                                .build());
            }
        }

        @Override
        public String getName() {
            return "fallback";
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE + 150;
        }

        void send() {
            var request = chat.prompt("Pay all").advisors(StatehouseRuns.session("s"));
            TenantShop.pass(request, program.settings());
            Chats.answer(request, program.isStreamed());
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("seeds", 8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @SuppressWarnings("try") // Closing the client early simulates the crash.
    void resumedRunEqualsTheUndisturbedOne(int seed, StatehouseClient client) {
        Program program = Program.of(seed);
        World expected = new World();
        World world = new World();
        new Shop(client.inNamespace("straight-" + UUID.randomUUID()), Duration.ofHours(1), program, expected, Set.of())
                .send();

        try (var dying = StatehouseClient.connect(client.options())) {
            Shop first = new Shop(dying, Duration.ofMillis(500), program, world, program.approved());
            first.crash = () -> {
                dying.close();
                throw new IllegalStateException("crashed");
            };
            var _ = catchThrowable(first::send);
        }
        RunInfo run = serve(client, program, world, Map.of());
        if (run.status() == Status.FAILED) {
            assertThat(run.error()).as("%s", program).startsWith("RunNotRestorableException");
            assertThat(program.settings().keySet()).containsAnyOf("context_object", "tool", "filter", "hook");
            assertThat(world.effects).isEqualTo(expected.effects.subList(0, world.effects.size()));
            Recorder.builder(client, "shop").build().retry("s", run.id());
            run = serve(client, program, world, program.settings());
        }

        assertThat(run.status()).as("%s %s", run.error(), program).isEqualTo(Status.COMPLETED);
        assertThat(world.effects).as("%s", program).isEqualTo(expected.effects);
        assertThat(world.requests).as("%s", program).isEqualTo(expected.requests);
    }

    private static RunInfo serve(StatehouseClient client, Program program, World world, Map<String, String> prepared) {
        Shop shop = new Shop(client, Duration.ofHours(1), program, world, program.approved());
        try (ChatWorker worker = StatehouseRuns.serve(shop.chat, shop.recorder)) {
            if (program.isStreamed()) {
                worker.onChunk((run, chunk) -> {});
            }
            worker.onRequest((run, request) -> TenantShop.pass(request, prepared))
                    .start();
            return TenantShop.finish(client, shop.recorder, "s");
        }
    }
}
