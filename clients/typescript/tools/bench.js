// Measures the client's CPU time per call against the node at STATEHOUSE_HTTP_URL.
// Usage: node tools/bench.js [--fetch] [CALLS]
// With --fetch, Node uses `fetch` instead of its `http` module.
import { Statehouse } from "../dist/esm/index.js";

const given = process.argv.slice(2);
const calls = Number(given.find((one) => one !== "--fetch") ?? 4000);
const transport = given.includes("--fetch") ? { fetch } : {};
const db = new Statehouse({ namespace: `bench-${Date.now()}`, timeoutMs: 60_000, ...transport });
const value = { goal: "book a flight", budget: 400 };

async function measure(name, callers, call) {
  const round = (count) =>
    Promise.all(
      Array.from({ length: callers }, async (_, caller) => {
        for (let number = 0; number < count / callers; number++) {
          await call(`key-${caller}-${number % 100}`);
        }
      }),
    );
  await round(calls);
  const [before, began] = [process.cpuUsage(), performance.now()];
  await round(calls);
  const { user, system } = process.cpuUsage(before);
  const rate = Math.round((1000 * calls) / (performance.now() - began));
  console.log(`${name}, ${callers} at once: ${Math.round((user + system) / calls)} µs, ${rate} calls/s`);
}

for (const callers of [1, 32]) {
  await measure("put", callers, (key) => db.put("ada", key, value));
  await measure("get", callers, (key) => db.get("ada", key));
}
