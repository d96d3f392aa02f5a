// The parts of the agent that are independent of the framework: its tools, guards, mask and provider settings.
import { randomUUID } from "node:crypto";
import { Statehouse } from "statehouse-client";
import { maskSecrets, NOT_DONE, UNKNOWN } from "statehouse-client/runs";
import { z } from "zod";
import { jobs, reach } from "./steps.js";

export const MODEL = "gpt-4o";
export const SUBAGENT = { description: "Hands a task to a subagent.", schema: z.object({ task: z.string() }) };

/** The bank refused the payment, so it had no effect. */
class Declined extends Error {}

/** Returns one deployment of the application, built from a worker's settings. */
export function shop(settings) {
  const { binding, http_addresses: addresses, namespace } = settings;
  return {
    binding,
    db: new Statehouse({ addresses, namespace, timeoutMs: 1000 * settings.timeout }),
    threadsNamespace: `${namespace}-threads`,
    instructions: `You handle payments. Follow policy ${settings.prompt}.`,
    provider: { baseURL: `http://127.0.0.1:${settings.model_port}/v1`, apiKey: "unused", fetch: fetchModel },
    tools: tools(settings),
    options: recorderOptions(settings),
    /** Returns the options of a job's run. */
    runOptions: (job) => ({
      labels: { user: job.user },
      context: { turn: job.turn },
      ...(job.run_id && { runId: job.run_id }),
    }),
  };
}

function recorderOptions(settings) {
  const leaseMs = 1000 * settings.lease;
  const common = { safeErrors: [Declined], claimMs: leaseMs, settleAfterMs: 1000 * settings.settle_after };
  const checked = { ...common, reconcile: (a) => lookUp(settings, a), approval: (a) => a.amount > settings.approval_limit };
  return {
    guards: {
      refund: { ...checked, key: (a) => a.order },
      bonus: { ...common, key: (a) => a.email },
      transfer: checked,
      wire: { ...common, approval: true, approvalTtlMs: 1000 * settings.wire_approval_ttl },
    },
    price: (_model, { input, output }) => ((100_000 + input + output) / 1e7).toFixed(7),
    ...(settings.masks_email && { mask: maskEmail }),
    leaseMs,
    reserve: settings.reserve,
  };
}

function tools(settings) {
  const fields = { order: z.string(), amount: z.number(), email: z.string() };
  const currency = settings.has_currency && { currency: z.string().default("EUR") };
  const payment = (name, more) => ({
    name,
    description: "Pays an order.",
    schema: z.object({ ...fields, ...more }),
    run: (args) => pay(settings, name, args),
  });
  const balance = async () => (await post(settings, "/balance", {})).text;
  return [
    { name: "balance", description: "Returns the user's statement.", schema: z.object({}), run: balance },
    payment("wire", { memo: z.string().default(() => randomUUID()) }),
    ...["refund", "bonus", "transfer"].map((name) => payment(name, currency)),
  ];
}

async function pay(settings, tool, args) {
  reach("tool-start");
  const { status, text } = await post(settings, "/pay", { tool, arguments: args });
  reach("late-payment");
  reach("tool-end");
  if (status !== 200) {
    throw status === 402 ? new Declined(text) : new Error(text);
  }
  return text;
}

async function lookUp(settings, { order }) {
  const { finding, text } = await post(settings, "/lookup", { order });
  reach("reconcile");
  return { paid: text, unpaid: NOT_DONE }[finding] ?? UNKNOWN;
}

async function post(settings, path, body) {
  const request = { method: "POST", headers: { "bank-job": jobs.getStore().id }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${settings.bank_port}${path}`, request);
  return { status: response.status, ...(await response.json()) };
}

async function fetchModel(url, request) {
  const headers = new Headers(request.headers);
  headers.set("bank-job", jobs.getStore().id);
  const response = await fetch(url, { ...request, headers });
  reach("model");
  return response;
}

function maskEmail(value) {
  return JSON.parse(JSON.stringify(maskSecrets(value)).replace(/order-\d+@customers\.example/g, "[email]"));
}
