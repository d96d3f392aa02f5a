import dev.langchain4j.data.message.AiMessage;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.langchain4j.StatehouseChatMemoryStore;
import io.statehouse.langgraph4j.StatehouseSaver;
import io.statehouse.springai.StatehouseChatMemoryRepository;
import java.util.List;
import java.util.Map;
import org.bsc.langgraph4j.CompileConfig;
import org.bsc.langgraph4j.GraphDefinition;
import org.bsc.langgraph4j.GraphInput;
import org.bsc.langgraph4j.GraphStateException;
import org.bsc.langgraph4j.RunnableConfig;
import org.bsc.langgraph4j.StateGraph;
import org.bsc.langgraph4j.action.AsyncNodeAction;
import org.bsc.langgraph4j.prebuilt.MessagesState;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.UserMessage;

/**
 * Writes data through the Java adapters of a release, each into a namespace of its name.
 *
 * <p>The ReleaseFixtureTest of each adapter reads and continues it. The only argument is the node's address.
 */
public final class JavaAdapters {
    public static void main(String[] arguments) throws GraphStateException {
        var options = ClientOptions.of(arguments[0]);
        try (var client = StatehouseClient.connect(options.namespace("langchain4j"))) {
            var store = new StatehouseChatMemoryStore(client);
            var question = dev.langchain4j.data.message.UserMessage.from("a seat for Zoë");
            store.updateMessages("trip/1", List.of(AiMessage.from("evicted"), question));
            store.updateMessages("trip/1", List.of(question, AiMessage.from("7A")));
        }
        try (var client = StatehouseClient.connect(options.namespace("spring-ai"))) {
            var repository = new StatehouseChatMemoryRepository(client);
            var question = new UserMessage("a seat for Zoë");
            repository.saveAll("trip/1", List.of(new AssistantMessage("evicted"), question));
            repository.saveAll("trip/1", List.of(question, new AssistantMessage("7A")));
        }
        try (var client = StatehouseClient.connect(options.namespace("langgraph4j"))) {
            interruptGraph(client);
        }
    }

    private static void interruptGraph(StatehouseClient client) throws GraphStateException {
        var builder = new StateGraph<MessagesState<String>>(MessagesState.SCHEMA, MessagesState::new)
                .addNode("find", AsyncNodeAction.node_async(state -> Map.of("messages", "seat 7A is free")))
                .addNode("book", AsyncNodeAction.node_async(state -> Map.of("messages", "booked")))
                .addEdge(GraphDefinition.START, "find")
                .addEdge("find", "book")
                .addEdge("book", GraphDefinition.END);
        var config = CompileConfig.builder()
                .checkpointSaver(new StatehouseSaver(client, builder.getStateSerializer()))
                .interruptBefore("book")
                .build();
        builder.compile(config)
                .invoke(
                        GraphInput.args(Map.of("messages", "a seat for Zoë")),
                        RunnableConfig.builder().threadId("trip/1").build());
    }
}
