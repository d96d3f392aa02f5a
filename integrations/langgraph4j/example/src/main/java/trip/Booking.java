package trip;

import static org.bsc.langgraph4j.GraphDefinition.END;
import static org.bsc.langgraph4j.GraphDefinition.START;
import static org.bsc.langgraph4j.action.AsyncNodeAction.node_async;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.langgraph4j.StatehouseSaver;
import java.util.Map;
import org.bsc.langgraph4j.CompileConfig;
import org.bsc.langgraph4j.GraphInput;
import org.bsc.langgraph4j.RunnableConfig;
import org.bsc.langgraph4j.StateGraph;
import org.bsc.langgraph4j.prebuilt.MessagesState;

/** Finds a seat on the first run and books it on the second. In practice, a model would drive both nodes. */
public class Booking {
    public static void main(String[] arguments) throws Exception {
        var builder = new StateGraph<MessagesState<String>>(MessagesState.SCHEMA, MessagesState::new)
                .addNode("find", node_async(state -> Map.of("messages", "seat 7A is free")))
                .addNode("book", node_async(state -> Map.of("messages", "seat 7A is booked")))
                .addEdge(START, "find")
                .addEdge("find", "book")
                .addEdge("book", END);
        try (var client = StatehouseClient.connect(ClientOptions.fromEnvironment(System.getenv()))) {
            var saver = new StatehouseSaver(client, builder.getStateSerializer());
            var graph = builder.compile(CompileConfig.builder()
                    .checkpointSaver(saver)
                    .interruptBefore("book")
                    .build());
            var trip = RunnableConfig.builder().threadId("trip").build();
            var input = saver.get(trip).isEmpty() ? GraphInput.noArgs() : GraphInput.resume();
            System.out.println(graph.invoke(input, trip).orElseThrow().messages());
        }
    }
}
