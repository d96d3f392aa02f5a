/** Checks the configuration and the scripted model that the plugin's manual page shows. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ENGINE } from "../src/engine.js";

const home = fileURLToPath(new URL("../..", import.meta.url));

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as { port: number };
  server.close();
  await once(server, "close");
  return port;
}

test("the configuration of the manual names the plug-in and its options", () => {
  const manifest = JSON.parse(readFileSync(`${home}openclaw.plugin.json`, "utf8"));
  const [, text = ""] = /^```json\n(.*?)^```$/ms.exec(readFileSync(`${home}../../docs/frameworks/openclaw.md`, "utf8")) ?? [];
  const { slots, entries } = JSON.parse(text).plugins;
  assert.equal(slots.contextEngine, ENGINE);
  const options = Object.keys(entries[manifest.id].config);
  assert(options.length > 0);
  for (const option of options) {
    assert(option in manifest.configSchema.properties, option);
  }
});

test("the scripted model calls a tool, and then says what it was told", async (t) => {
  const port = await freePort();
  const model = spawn(process.execPath, [`${home}example/model.js`, String(port), "echo paid"], { stdio: "ignore" });
  t.after(() => model.kill("SIGKILL"));
  const ask = async (...messages: object[]): Promise<string> => {
    const body = JSON.stringify({ messages });
    return (await fetch(`http://127.0.0.1:${port}/v1/chat/completions`, { method: "POST", body })).text();
  };
  const asked = { role: "user", content: "Pay the bill." };
  let call = "";
  while (call === "") {
    assert.equal(model.exitCode, null);
    await sleep(20);
    call = await ask(asked).catch(() => "");
  }
  assert.match(call, /"name":"exec","arguments":"\{\\"command\\":\\"echo paid\\"\}"/);
  assert.match(call, /"finish_reason":"tool_calls"/);
  const told = await ask(asked, { role: "assistant" }, { role: "tool", content: "it is unknown" }, asked);
  assert.match(told, /I was told: \\"it is unknown\\"/);
});
