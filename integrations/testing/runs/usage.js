// Serves the responses of `usage-cases.json` on loopback, and checks what a binding charges for them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";

const { cases, reserve } = JSON.parse(readFileSync(new URL("../../../clients/usage-cases.json", import.meta.url), "utf8"));

/** `call` gets the members of a case, a base `url`, the `mode` and a `house`. It makes one model call in the session `s`. */
export function testUsage(binding, { Recorder, apis, modes = ["plain", "stream"], call }) {
  for (const one of cases.filter(({ api }) => apis.includes(api))) {
    for (const mode of modes) {
      test(`${binding} charges ${one.name}, ${mode}`, async (t) => {
        const db = await testClient({ retry: { tryTimeoutMs: 10_000 } });
        await db.budgets.set("agent:a", { money: 100 });
        const house = new Recorder(db, "a", { reserve });
        await call({ ...one, url: await serve(one, t), mode, house });
        await house.flush();
        const estimate = [`${binding} ${mode}`, binding, "*"].map((key) => one.estimates?.[key]).find(Boolean);
        const [{ costUsd, estimatedCalls }, [{ spent }]] = [await db.sessions.state("s"), await db.budgets.get("agent:a")];
        assert.deepEqual([Number(costUsd), estimatedCalls], [Number(estimate ?? one.cost), estimate ? 1 : 0]);
        assert.equal(Number(spent.money), Number(costUsd));
        assert.ok(estimate || Number(spent.tokens) === one.usage.input + one.usage.output, `${spent.tokens} tokens`);
      });
    }
  }
}

async function serve({ response: whole, events, host = "v1" }, t) {
  const server = createServer(async (request, response) => {
    const isStream = (await json(request)).stream || request.url.includes("alt=sse");
    const lines = events.map((one) => `${one.type ? `event: ${one.type}\n` : ""}data: ${JSON.stringify(one)}\n\n`);
    response.writeHead(200, { "content-type": isStream ? "text/event-stream" : "application/json", connection: "close" });
    response.end(isStream ? lines.join("") : JSON.stringify(whole));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `http://127.0.0.1:${server.address().port}/${host}`;
}
