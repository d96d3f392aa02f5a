export { RunnableLambda } from "@langchain/core/runnables";
export {
  addMessages,
  entrypoint,
  getPreviousState,
  MessagesAnnotation,
  Send,
  START,
  StateGraph,
  task,
} from "@langchain/langgraph";
export { ToolNode, toolsCondition } from "@langchain/langgraph/prebuilt";
export { ChatOpenAI } from "@langchain/openai";
export { createAgent, tool, toolRetryMiddleware } from "langchain";
