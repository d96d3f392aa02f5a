// The LangGraph graphs that a program builds around its agent, or in place of one. `lc` is the framework.

/** Returns a graph that passes its messages to an agent without a checkpointer. `make` builds that agent. */
export function around(lc, composition, make, checkpointer) {
  const agent = make();
  const call = async ({ messages }, one = agent) => ({ messages: (await one.invoke({ messages })).messages });
  if (composition === "functional") {
    const step = lc.task("support", call);
    return lc.entrypoint({ name: "workflow", checkpointer }, ({ messages }) =>
      step({ messages: lc.addMessages(lc.getPreviousState()?.messages ?? [], messages) }),
    );
  }
  const nodes = {
    "function-node": (state) => call(state),
    "object-node": lc.RunnableLambda.from((state) => call(state)),
    "factory-node": (state) => call(state, make()),
  };
  const builder = new lc.StateGraph(lc.MessagesAnnotation).addNode("support", nodes[composition] ?? agent.graph);
  if (composition === "fan-out") {
    builder.addNode("second-opinion", (state) => call(state).then(() => ({})));
    builder.addConditionalEdges(lc.START, (state) => ["support", "second-opinion"].map((node) => new lc.Send(node, state)));
  } else {
    builder.addEdge(lc.START, "support");
  }
  return builder.compile({ checkpointer });
}

/** Returns a graph that alternates between a model and its tools. */
export function loop(lc, model, toolNode, instructions, checkpointer) {
  return new lc.StateGraph(lc.MessagesAnnotation)
    .addNode("model", async ({ messages }) => ({ messages: [await model.invoke([["system", instructions], ...messages])] }))
    .addNode("tools", toolNode)
    .addEdge(lc.START, "model")
    .addConditionalEdges("model", lc.toolsCondition)
    .addEdge("tools", "model")
    .compile({ checkpointer });
}
