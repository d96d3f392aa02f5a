// Runs one conversation, and kills itself at a given point.
import { Statehouse } from "../../../clients/typescript/dist/esm/index.js";
import { shop } from "./shop.js";

const { binding, client, bank, point, order } = JSON.parse(process.argv[2]);
const at = (passed) => passed === point && process.kill(process.pid, "SIGKILL");

async function watched(url, init) {
  const response = await fetch(url, init);
  const body = String(init.body);
  if (response.ok && url.endsWith("/Execute")) {
    at(body.includes('"llm_response"') && body.includes('"name":"refund"') ? "responded" : JSON.parse(body).method);
  }
  return response;
}

const { build } = await import(binding);
await build(shop(new Statehouse({ ...client, fetch: watched }), bank, { at, leaseMs: 1500 })).ask(order, order);
