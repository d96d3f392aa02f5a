/** The TypeScript counterpart of the Python tests' mcp_server.py. Its argument is a port or `stdio`. */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { createMcpHandler, fromJsonSchema, McpServer, type ServerContext } from "@modelcontextprotocol/server";
import { serveStdio } from "@modelcontextprotocol/server/stdio";
import { Statehouse } from "../src/index.js";
import { currentRun, NOT_DONE, Recorder } from "../src/runs.js";

type Bill = { invoice: string; amount: number };

const port = process.argv[2];
const house = new Recorder(new Statehouse(), "payments", { leaseMs: 3000 });
const paymentOf = ({ invoice }: Bill): string => `${currentRun().labels.user} ${invoice}`;
const receipt = (bill: Bill) => ({ content: [], structuredContent: { payment: paymentOf(bill) } });

async function passGate(name: string, signal?: AbortSignal): Promise<void> {
  while (existsSync(name)) {
    writeFileSync(`${name}.${process.pid}`, "");
    await sleep(50, undefined, { signal });
  }
}

const pay = house.mcpGuard(
  {
    name: "pay",
    key: ({ invoice }) => invoice,
    approval: ({ amount }) => amount > 500,
    reconcile: (bill) => (readFileSync("bank", "utf8").split("\n").includes(paymentOf(bill)) ? receipt(bill) : NOT_DONE),
    executeApproved: true,
    anonymous: port === "stdio" ? "desk" : undefined,
    dashboard: "https://house.example/ui/#token=secret",
    waitMs: 0,
    claimMs: 3000,
    settleAfterMs: 1000,
  },
  async (bill: Bill, context?: ServerContext) => {
    await passGate("before", context?.mcpReq.signal);
    await context?.mcpReq.notify({ method: "notifications/progress", params: { progressToken: 0, progress: 1 } });
    appendFileSync("bank", `${paymentOf(bill)}\n`);
    await passGate("after");
    return receipt(bill);
  },
);

function create(): McpServer {
  const server = new McpServer({ name: "payments", version: "1" });
  const inputSchema = fromJsonSchema<Bill>({ type: "object", required: ["invoice", "amount"] });
  const outputSchema = fromJsonSchema<{ payment: string }>({ type: "object", required: ["payment"] });
  server.registerTool("pay", { inputSchema, outputSchema }, pay);
  return server;
}

const stop = new AbortController();
if (port === "stdio") {
  serveStdio(create);
  process.stdin.on("end", () => stop.abort());
} else {
  const handler = createMcpHandler(create);
  createServer(async (incoming, outgoing) => {
    const [gone, { method = "GET" }, headers] = [new AbortController(), incoming, incoming.headers as Record<string, string>];
    outgoing.on("close", () => gone.abort());
    const token = headers.authorization?.replace("Bearer ", "") ?? "";
    const authInfo = { token, clientId: token, scopes: [], extra: { iss: "https://id.example", sub: token.split(".")[0] } };
    const body = method === "POST" ? String(await buffer(incoming)) : null;
    const request = new Request(`http://127.0.0.1:${port}/mcp`, { method, headers, body, signal: gone.signal });
    const response = await handler.fetch(request, { authInfo });
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text().catch(() => ""));
  }).listen(Number(port), "127.0.0.1");
}
await house.serve({ signal: stop.signal });
