package io.statehouse.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.service.AiServices;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class GuardedLangChain4jToolTest {
    static class Refunds {
        static final List<String> PAID = new CopyOnWriteArrayList<>();

        @Tool("Refunds an order")
        @Guarded(key = "#order", approval = "#amount > 500")
        public String refund(String order, int amount) {
            PAID.add(order);
            return "refunded";
        }
    }

    static class UnboundParameters {
        @Tool("Refunds an order")
        @Guarded(key = "#order")
        public void refund(String order, InvocationParameters parameters) {}
    }

    interface Desk {
        String answer(String arguments);
    }

    /** Calls the tool with the user's text, and answers with its result. */
    static final class Model implements ChatModel {
        @Override
        public ChatResponse doChat(ChatRequest request) {
            var last = request.messages().get(request.messages().size() - 1);
            AiMessage reply = last instanceof ToolExecutionResultMessage result
                    ? AiMessage.from(result.text())
                    : AiMessage.from(ToolExecutionRequest.builder()
                            .id("c")
                            .name("refund")
                            .arguments(((UserMessage) last).singleText())
                            .build());
            return ChatResponse.builder().aiMessage(reply).build();
        }
    }

    @Test
    void parametersThatAreNeitherInTheKeyNorIgnoredStopTheApplication() {
        Applications.with(UnboundParameters.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("ignore = \"parameters\""));
    }

    @Test
    void modelLearnsOfThePauseAndLaterGetsTheResult() {
        Applications.with(Refunds.class).run(context -> {
            Desk desk = AiServices.builder(Desk.class)
                    .chatModel(new Model())
                    .tools(context.getBean(Refunds.class))
                    .build();
            String arguments = "{\"order\": \"A\", \"amount\": 900}";

            assertThat(desk.answer(arguments))
                    .contains("Pending, not executed: refund awaits approval at http", "Stop and tell the user");
            Applications.approveAll(context);
            await().atMost(Applications.DEADLINE).until(() -> !Refunds.PAID.isEmpty());

            assertThat(desk.answer(arguments)).isEqualTo("refunded");
            assertThat(Refunds.PAID).containsExactly("A");
        });
    }
}
