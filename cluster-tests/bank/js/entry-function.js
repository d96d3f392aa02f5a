// The program whose entry point is a plain function that calls a stateless agent.
import { AsyncLocalStorage } from "node:async_hooks";

/** The arguments of an entry function are JSON, so the signal reaches it through the context. */
const signals = new AsyncLocalStorage();

/** Continues a run by calling the function again with the same run id. */
export function entrySupport({ program, runOptions }, house, ask) {
  const agent = house.entry(program.id, (text) => ask(text, signals.getStore()));
  const outcome = (text) => ["answered", text];
  const handle = (job, signal) =>
    signals.run(signal, agent.withOptions({ sessionId: job.session, signal, ...runOptions(job) }), job.text).then(outcome);
  return { house, handle, served: { agent, prepare: (job) => ({ args: [job.text] }), outcome } };
}
