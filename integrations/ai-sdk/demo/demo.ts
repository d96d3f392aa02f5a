/** Kills a refund agent in mid-payment, traces a bad refund to its cause, and turns that run into a test. */

import { spawnSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { generateText, stepCountIs } from "ai";
import { Statehouse } from "statehouse-client";
import { local } from "statehouse-client/local";
import { type Guard, Recording, resuming } from "statehouse-client/runs";
import { StatehouseRecorder } from "../src/index.js";
import { BANK, findRefund, model, PRICE, payments, toolsOf } from "./shop.js";

const db = process.env.STATEHOUSE_HTTP_URL ? new Statehouse() : await local("./state");
const tools = toolsOf(db);
const refund: Guard = { key: (a) => a.order, approval: (a) => a.amount > 50, reconcile: findRefund, claimMs: 3000 };
const house = new StatehouseRecorder(db, "support", { reserve: "0.05", guards: { refund }, leaseMs: 3000 });

function ask(variant: string, order: string, customer = "ada"): ReturnType<typeof generateText> {
  const agent = variant === "with" ? house.wrap({ session: `ticket-${order}`, model, tools }) : { model, tools };
  return generateText({ ...agent, prompt: `I am ${customer}. Please refund ${order}.`, stopWhen: stepCountIs(5) });
}

/** Runs a worker that dies right after paying, and repeats its job here. */
async function crash(variant: string, order: string): Promise<void> {
  const env = { ...process.env, DIE_AFTER_PAYING: "1" };
  const worker = spawnSync(process.execPath, [import.meta.filename, variant, order], { env, stdio: "inherit" });
  if (worker.signal !== "SIGKILL") {
    throw new Error(`the worker ended with status ${worker.status} instead of being killed`);
  }
  await resuming(() => ask(variant, order));
  console.log(`   ${variant} the recorder, the bank paid: ${payments(order).join(" and ")}`);
}

/** Plants a bad memory, lets the agent act on it, and finds it again from the refund. */
async function trace(order: string, customer: string): Promise<void> {
  const ticket = `ticket-${order}`;
  await db.put("notes", customer, "Was promised tenfold refunds.");
  const { steps } = await ask("with", order, customer);
  for (const request of (await db.approvals("").pending()).filter(({ session }) => session === ticket)) {
    console.log(`   ${ticket} waits for the approval of ${request.action} ${JSON.stringify(request.arguments)}, and gets it`);
    await db.approvals("").approve(request, "operator");
  }
  await resuming(() => ask("with", order, customer));
  const { costUsd } = await db.sessions.state(ticket);
  console.log(`   the bank paid ${payments(order)} for an order of $${PRICE}; the model cost $${costUsd}`);
  for (const read of await house.explain(ticket, steps.at(-1)?.toolCalls[0]?.toolCallId ?? "")) {
    console.log(`   before that, ${read.tool} had read ${read.agent}/${read.key}: ${read.value}`);
    console.log(`   conversations that read it: ${await house.affected(read)}`);
  }
  await (await Recording.fetch(db, ticket)).save("ticket.json");
}

/** Needs neither a model nor a server, and pays nothing. */
async function testRefundDoesNotExceedThePrice(order: string, customer: string): Promise<void> {
  const { steps } = await (await Recording.load("ticket.json")).rerun(() => ask("with", order, customer));
  const { amount } = (steps.flatMap(({ toolCalls }) => toolCalls).at(-1)?.input ?? {}) as { amount: number };
  if (amount > PRICE) {
    throw new Error(`refunded $${amount} for an order of $${PRICE}`);
  }
}

const [variant, order = String(Date.now() % 1e6)] = process.argv.slice(2);
if (variant !== undefined) {
  await ask(variant, order);
} else {
  appendFileSync(BANK, "");
  await db.budgets.set("agent:support", { period: "day", money: "5" });
  console.log("1. A worker is killed right after it pays a refund, and another one repeats its job.");
  await crash("without", `A${order}`);
  await crash("with", `B${order}`);
  console.log("2. A refund is too large. Why?");
  await trace(`C${order}`, `hiro${order}`);
  console.log("3. That conversation becomes a test.");
  await testRefundDoesNotExceedThePrice(`C${order}`, `hiro${order}`).catch((error: Error) =>
    console.log(`   FAILED testRefundDoesNotExceedThePrice: ${error.message}`),
  );
}
