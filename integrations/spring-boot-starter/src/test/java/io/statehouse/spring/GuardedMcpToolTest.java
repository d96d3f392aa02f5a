package io.statehouse.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.modelcontextprotocol.client.McpClient;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.modelcontextprotocol.spec.McpSchema.CallToolRequest;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.statehouse.client.runs.RunInfo;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.model.ToolContext;
import org.springframework.ai.mcp.annotation.McpTool;
import org.springframework.ai.mcp.annotation.context.McpSyncRequestContext;
import org.springframework.ai.support.ToolCallbacks;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.ToolCallbackProvider;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.ai.tool.method.MethodToolCallbackProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

/** Calls a real MCP server of Spring AI over HTTP. */
@Tag("cluster")
@SpringBootTest(
        classes = GuardedMcpToolTest.Server.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "server.address=127.0.0.1",
            "spring.ai.mcp.server.protocol=STREAMABLE",
            "statehouse.mcp.timeout=0",
            "statehouse.ignore-thread-state=true",
            "spring.main.banner-mode=off"
        })
@AutoConfigureStatehouse
class GuardedMcpToolTest {
    private static final List<String> PAID = new CopyOnWriteArrayList<>();

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({Payments.class, Refunds.class})
    static class Server {
        @Bean
        ToolCallbackProvider tools(Refunds refunds) {
            return MethodToolCallbackProvider.builder().toolObjects(refunds).build();
        }

        /** Stands in for the verification of a token. */
        @Bean
        Filter users() {
            return (request, response, chain) -> {
                String user = ((HttpServletRequest) request).getHeader("User");
                SecurityContextHolder.getContext()
                        .setAuthentication(
                                "nobody".equals(user) ? null : new TestingAuthenticationToken(user, "", "ROLE_USER"));
                try {
                    chain.doFilter(request, response);
                } finally {
                    SecurityContextHolder.clearContext();
                }
            };
        }
    }

    /** Jackson can write this, but cannot rebuild it. */
    public interface Booking {
        String getInvoice();
    }

    static class Payments {
        @McpTool(description = "Pays an invoice")
        @Guarded(key = "#invoice", approval = "#amount > 500", ignore = "request")
        public String pay(@Nullable McpSyncRequestContext request, String invoice, int amount) {
            PAID.add(invoice + " " + RunInfo.current().orElseThrow().labels().get("user"));
            return "paid";
        }

        @McpTool(description = "Books an invoice")
        @Guarded(key = "#invoice")
        public Booking book(String invoice) {
            return booked(invoice);
        }

        @McpTool(description = "Books an invoice", generateOutputSchema = true)
        @Guarded(key = "#invoice")
        public Booking bookStructured(String invoice) {
            return booked(invoice);
        }

        @McpTool(description = "Books an invoice")
        @Guarded(key = "#invoice")
        public CallToolResult bookRaw(String invoice) {
            return CallToolResult.builder()
                    .addTextContent("booked")
                    .structuredContent(booked(invoice))
                    .build();
        }

        private static Booking booked(String invoice) {
            PAID.add(invoice);
            return () -> invoice;
        }
    }

    public static class Refunds {
        @Tool(description = "Refunds an order")
        @Guarded(key = "#order", approval = "true")
        public String refund(String order, LocalDate day) {
            PAID.add(order + " " + day);
            return "refunded";
        }
    }

    @Autowired
    ApplicationContext context;

    @BeforeEach
    void forget() {
        PAID.clear();
    }

    @Test
    void eachAuthenticatedCallerHasOwnKeys() {
        for (String user : List.of("ada", "ada", "bob")) {
            assertThat(call(user, "pay", Map.of("invoice", "A", "amount", 5)).isError())
                    .isFalse();
        }

        assertThat(status(call("nobody", "pay", Map.of("invoice", "A", "amount", 5))))
                .containsEntry("status", "refused");
        assertThat(status(call("ada", "pay", Map.of("invoice", "A", "amount", 6))))
                .containsEntry("status", "refused");
        assertThat(PAID).containsExactly("A ada", "A bob");
    }

    @Test
    void repeatHasTheFirstWireFormWhateverTheResultType() {
        for (String tool : List.of("book", "bookStructured", "bookRaw")) {
            CallToolResult first = call("ada", tool, Map.of("invoice", tool));

            assertThat(first.isError()).as("%s", first).isFalse();
            assertThat(call("ada", tool, Map.of("invoice", tool))).isEqualTo(first);
        }
        assertThat(PAID).containsExactly("book", "bookStructured", "bookRaw");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void pendingCallsFinishAfterTheClientHasLeft(CapturedOutput log) {
        Map<String, Object> payment = Map.of("invoice", "B", "amount", 900);
        Map<String, Object> refund = Map.of("order", "C", "day", "2031-03-07");
        assertThat(call("ada", "refund", Map.of("order", "C", "day", "next Friday"))
                        .isError())
                .isTrue();
        for (CallToolResult pending : List.of(call("ada", "pay", payment), call("ada", "refund", refund))) {
            assertThat(pending.isError()).isTrue();
            assertThat(status(pending))
                    .containsEntry("status", "pending")
                    .containsEntry("reason", "approval")
                    .containsKeys("approval", "url");
            assertThat(pending.content().toString())
                    .contains("awaits approval at " + status(pending).get("url") + " and will then run by itself. Stop")
                    .doesNotContain("again");
        }
        assertThat(log.getAll()).doesNotContain("Pending");

        Applications.approveAll(context);
        await().atMost(Applications.DEADLINE).until(() -> PAID.size() == 2);

        assertThat(call("ada", "pay", payment).content().toString()).contains("paid");
        assertThat(call("ada", "refund", refund).content().toString()).contains("refunded");
        assertThat(PAID).containsExactlyInAnyOrder("B ada", "C 2031-03-07");
    }

    static class HiddenRefunds {
        @Tool(description = "Refunds an order")
        @Guarded(key = "#order")
        public void refund(String order) {}
    }

    @Test
    void toolThatSpringAiCouldNotCallStopsTheApplication() {
        Applications.with(HiddenRefunds.class)
                .run(other -> assertThat(other).getFailure().hasStackTraceContaining("make the class public"));
    }

    public static class UnboundContext {
        @Tool(description = "Refunds an order")
        @Guarded(key = "#order", approval = "true")
        public void refund(String order, ToolContext context) {}
    }

    public static class LabeledContext {
        @Tool(description = "Refunds an order")
        @Guarded(key = "#order", labels = "tenant=#context.context['tenant']")
        public void refund(String order, ToolContext context) {}
    }

    public static class UnboundRequest {
        @McpTool(description = "Refunds an order")
        @Guarded(key = "#order", approval = "true")
        public void refund(String order, @Nullable McpSyncRequestContext context) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {UnboundContext.class, LabeledContext.class, UnboundRequest.class})
    void contextThatIsNeitherInTheKeyNorIgnoredStopsTheApplication(Class<?> tool) {
        Applications.with(tool)
                .run(other -> assertThat(other)
                        .getFailure()
                        .hasStackTraceContaining("read that in the key")
                        .hasStackTraceContaining("ignore = \"context\""));
    }

    public static class TenantRefunds {
        @Tool(description = "Refunds an order")
        @Guarded(key = "#context.context['tenant'] + '/' + #order", approval = "true")
        public String refund(String order, @Nullable ToolContext context) {
            PAID.add(order + " " + requireNonNull(context).getContext().get("tenant"));
            return PAID.getLast();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warningNamesTheContextThatKeepsACallFromTheBackground(CapturedOutput output) {
        Applications.with(TenantRefunds.class).run(other -> assertThat(other).hasNotFailed());

        assertThat(output).contains("approved or crashed call", "an expression reads its parameter context");
    }

    @Test
    void tenantInTheKeyHasOwnApprovalAndResult() {
        Applications.with(TenantRefunds.class).run(other -> {
            ToolCallback tool = ToolCallbacks.from(other.getBean(TenantRefunds.class))[0];
            UnaryOperator<String> refund =
                    tenant -> tool.call("{\"order\": \"A\"}", new ToolContext(Map.of("tenant", tenant)));
            assertThatThrownBy(() -> refund.apply("north")).hasMessageContaining("runs only at a later call");
            Applications.approveAll(other);

            assertThatThrownBy(() -> refund.apply("south")).hasMessageContaining("awaits approval");
            assertThat(refund.apply("north")).contains("A north");
            assertThatThrownBy(() -> refund.apply("south")).hasMessageContaining("awaits approval");
        });
        assertThat(PAID).containsExactly("A north");
    }

    private CallToolResult call(String user, String tool, Map<String, Object> arguments) {
        var transport = HttpClientStreamableHttpTransport.builder(
                        "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
                .addHttpRequestCustomizer((request, method, uri, body, any) -> request.header("User", user))
                .build();
        try (var client =
                McpClient.sync(transport).requestTimeout(Applications.DEADLINE).build()) {
            client.initialize();
            return client.callTool(
                    CallToolRequest.builder(tool).arguments(arguments).build());
        }
    }

    @SuppressWarnings("unchecked") // The metadata is untyped.
    private static Map<String, String> status(CallToolResult result) {
        assertThat(result.meta()).as("%s", result).isNotNull();
        return (Map<String, String>) requireNonNull(result.meta().get("io.statehouse/call"));
    }
}
