// The agent built with LangChain JS. The subagent `delegate` has its own middleware, and `escalate` has none.
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { MODEL, SUBAGENT } from "./shop.js";

const ABORT_AFTER_STATES = 2;
const input = (text) => ({ messages: [["user", text]] });

export function build({ binding, db, threadsNamespace, instructions, provider, tools: given, options, runOptions }) {
  const model = new ChatOpenAI({ model: MODEL, apiKey: provider.apiKey, configuration: provider, maxRetries: 0 });
  const tools = given.map(({ run, ...definition }) => tool((args) => run(args), definition));
  const subagent = (name, middleware) => {
    const inner = createAgent({ model, tools, middleware });
    return tool(async ({ task }) => (await inner.invoke(input(task))).messages.at(-1).text, { name, ...SUBAGENT });
  };
  const house = new StatehouseMiddleware(db, binding, options);
  const billing = new StatehouseMiddleware(db, `${binding}-billing`, options);
  const agent = createAgent({
    model,
    tools: [...tools, subagent("delegate", [billing]), subagent("escalate", [])],
    systemPrompt: instructions,
    middleware: [house],
    checkpointer: new StatehouseSaver({ client: db, namespace: threadsNamespace }),
  });

  async function send(job) {
    const config = { configurable: { thread_id: job.session, statehouse: runOptions(job) } };
    if (!job.stream) {
      return outcome(await agent.invoke(input(job.text), config));
    }
    const states = [];
    for await (const state of await agent.stream(input(job.text), { ...config, streamMode: "values" })) {
      if (states.push(state) === ABORT_AFTER_STATES && job.stream === "aborted") {
        return ["aborted"];
      }
    }
    return outcome(states.find((state) => state.__interrupt__) ?? states.at(-1));
  }

  const served = { agent, prepare: (job) => ({ input: input(job.text) }), outcome };
  return { house, served, handle: (job) => (job.kind === "resume" ? resume(agent, job.session).then(outcome) : send(job)) };
}

function outcome(state) {
  return state.__interrupt__?.length > 0 ? ["paused"] : ["answered", state.messages.at(-1).text];
}
