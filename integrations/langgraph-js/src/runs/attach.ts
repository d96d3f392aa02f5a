/** Makes the copy of an agent or a graph whose invocations are declared runs. */

import { StructuredTool } from "@langchain/core/tools";
import { type Recorder, reportFailedPatch } from "statehouse-client/runs";
import { type Graph, recordersOf } from "./graphs.js";
import { attachInvocations } from "./invocations.js";
import { followModels, modelBaseOf } from "./models.js";
import { checkPatches } from "./patches.js";

/** An agent from `createAgent`, a compiled graph or an `entrypoint`. */
export interface Attachable {
  withConfig(config: object): object;
}

/** A recorder that checks once that each of its guards names a tool. */
interface Attaching extends Recorder {
  checkGuards(tools: readonly object[]): void;
}

/** The application's own agent behind each attached copy. */
const originals = new WeakMap<object, object>();

/** Returns the compiled graph of an agent, or the graph itself. */
export function graphOf(agent: object): Graph {
  return Object(agent).graph ?? agent;
}

export function originalOf(agent: object): object {
  return originals.get(agent) ?? agent;
}

/** Returns an attached copy of an agent. The copies that its `withConfig` makes are attached too. */
export function attachedCopy<T extends Attachable>(agent: T, recorder: Attaching, name: string, config: object = {}): T {
  const copy: T = Object.getPrototypeOf(agent).withConfig.call(agent, config);
  const [graph, { checkpointer, store }] = [graphOf(copy), graphOf(agent)];
  // `createAgent` builds the copy from its options, without what the application has assigned since.
  Object.assign(graph, { checkpointer, store });
  attachInvocations(graph, { recorder, name, check: () => check(copy, recorder) });
  originals.set(copy, originalOf(agent));
  const withConfig = (more: object): T => attachedCopy(copy, recorder, name, more);
  return Object.defineProperty(copy, "withConfig", { value: withConfig, configurable: true });
}

async function check(agent: object, recorder: Attaching): Promise<void> {
  const [graph, model] = [graphOf(agent), Object(agent).options?.model];
  if (typeof model === "object") {
    followModels(model);
  }
  const base = modelBaseOf(graph);
  if (base === undefined && recordersOf(graph).length === 0) {
    reportFailedPatch(
      recorder.hasBudget,
      "the graph comes from another copy of @langchain/core",
      "call its models through house.model(llm, tools)",
    );
  }
  const graphs = [graph, ...[...graph.getSubgraphs(undefined, true)].map(([, subgraph]) => subgraph)];
  const nodes = graphs.flatMap((one) => Object.values<{ bound?: object }>(one.nodes));
  const tools: object[] = nodes.flatMap(({ bound }) => Object(bound).tools ?? []);
  // Otherwise only a node's own code knows the tools, or the middleware checks those of its first request.
  if (tools.length > 0 && !recordersOf(graph).includes(recorder)) {
    recorder.checkGuards(tools);
  }
  await checkPatches(recorder, base, [StructuredTool.prototype, ...tools]);
}
