/** The package that is shipped runs the examples of its page in Node, and in whatever STATEHOUSE_TEST_RUNTIMES names. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { address } from "./common.js";
import { PACKAGE } from "./nodes.js";
import { PRINTED, Shipped } from "./shipped.js";

/** Commands that run a file, such as `bun` or `deno run --allow-all`, separated by commas. */
const RUNTIMES = [process.execPath, ...(process.env.STATEHOUSE_TEST_RUNTIMES ?? "").split(",")].filter(Boolean);

/** A node dies when it has read a write from a connection that was used before. Some platforms then send the request again. */
const DYING = `
import { once } from "node:events";
import { createServer } from "node:http";
import { Statehouse } from "statehouse-client";

let requests = 0;
const server = createServer(async (request, response) => {
  await once(request.resume(), "end");
  if (++requests === 1) {
    response.end("{}");
  } else {
    server.close();
    response.destroy();
  }
});
await once(server.listen(0, "127.0.0.1"), "listening");
const addresses = "http://127.0.0.1:" + server.address().port;
await (await fetch(addresses)).text();
const stop = new AbortController();
const failing = (...request) => fetch(...request).catch((error) => {
  setTimeout(() => stop.abort());
  throw error;
});
const db = new Statehouse({ addresses, fetch: failing });
console.log(await db.put("ada", "plan", 1, { signal: stop.signal }).catch((error) => error.name));
`;

/** Wraps the CommonJS builds of both SDKs with the package's own, and prints the recorded cost. */
const WRAPPING = `
const { Statehouse } = require("./node_modules/statehouse-client/dist/cjs/index.js");
const { Recorder } = require("./node_modules/statehouse-client/dist/cjs/runs.js");
const sdk = require("node:module").createRequire(${JSON.stringify(join(PACKAGE, "package.json"))});

const db = new Statehouse({ addresses: process.argv[2] });
const house = new Recorder(db, "a", { price: () => 1 });
const options = { apiKey: "none", fetch: async () => Response.json({ output: [], content: [], usage: { input_tokens: 1 } }) };
const [openai, anthropic] = [sdk("openai").OpenAI, sdk("@anthropic-ai/sdk").Anthropic].map((Sdk) => house.wrap(new Sdk(options)));
const ask = house.entry("ask", async () => {
  await openai.responses.create({ model: "m", input: "Hi" });
  await anthropic.messages.create({ model: "m", max_tokens: 1, messages: [] });
});
ask.withOptions({ sessionId: "s" })().then(async () => console.log(Number((await db.sessions.state("s")).costUsd)));
`;

test("the examples of the manual run, and a write that a dying node has read is in doubt", async () => {
  const shipped = Shipped.at(await address());
  writeFileSync(join(shipped.folder, "dying.js"), DYING);
  for (const runtime of RUNTIMES) {
    const [command = "", ...args] = runtime.split(" ");
    assert.match(shipped.run(command, ...args, "example.js"), PRINTED, runtime);
    assert.equal(shipped.run(command, ...args, "dying.js"), "OutcomeUnknown\n", runtime);
  }
  assert.match(shipped.run(process.execPath, "first.js"), /budget: 400 }\nhttp:\/\/127\.0\.0\.1:\d+\/ui\/#token=\w+\n$/);
  assert.equal(shipped.run(process.execPath, "guide.js"), "1 sent done true\n");

  const required = "require('statehouse-client').newId() && require('statehouse-client/engine').StateEngineClient.name";
  assert.equal(shipped.run(process.execPath, "--input-type=commonjs", "-p", required), "StateEngineClient\n");
  writeFileSync(join(shipped.folder, "wrapping.cjs"), WRAPPING);
  assert.equal(shipped.run(process.execPath, "wrapping.cjs", await address()), "2\n");

  // A program that requires the package, and a library of its that imports it, know each other's errors.
  const both = "import('statehouse-client').then((it) => console.log(it.Refused === require('statehouse-client').Refused))";
  const isShared = (process.features as { require_module?: boolean }).require_module === true;
  assert.equal(shipped.run(process.execPath, "--input-type=commonjs", "-e", both), `${isShared}\n`);
});
