/** The queue and stops without a framework. The bindings share integrations/testing/runs/turns.js. */

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { Recorder, RunStopped, textPart } from "../src/runs.js";
import { newNamespace, testAddress, testClient } from "../src/testing.js";

const TIMEOUT_MS = 60_000;

test("a stop ends a model call that ignores its signal, and a function that catches it", { timeout: TIMEOUT_MS }, async () => {
  const house = new Recorder(await testClient(), "support", { price: () => 0 });
  const hang = () => house.stop("s", { by: "ada" }).then(() => new Promise<never>(() => undefined));
  const request = { model: "m", messages: [{ role: "user" as const, parts: [textPart("hello")] }] };
  const unused = (): never => assert.fail("there is no response");
  const chat = house.entry("chat", () =>
    house
      .modelCall("s", request)
      .run(hang, unused, unused)
      .catch(() => "sorry"),
  );
  const connection = setTimeout(() => undefined, TIMEOUT_MS);
  await assert.rejects(chat.withOptions({ sessionId: "s", runId: "m" }), RunStopped).finally(() => clearTimeout(connection));
  await assert.rejects(chat.withOptions({ sessionId: "s", runId: "m" }), RunStopped);
  assert.deepEqual((await house.runs("s"))[0]?.cancellation, { by: "ada", reason: undefined, isStop: true });
});

test("the watch for stops does not keep a process alive that still owns a run", async () => {
  const options = { addresses: await testAddress(), namespace: newNamespace(), timeoutMs: TIMEOUT_MS };
  const program = `
    import { Statehouse } from "${new URL("../src/index.js", import.meta.url)}";
    import { Recorder } from "${new URL("../src/runs.js", import.meta.url)}";
    let polls = 0;
    const work = setInterval(() => polls >= 2 && clearInterval(work), 10);
    const counting = (url, init) => ((polls += String(init.body).includes("runs.await_stops")), fetch(url, init));
    const house = new Recorder(new Statehouse({ ...${JSON.stringify(options)}, fetch: counting }), "support");
    house.entry("chat", () => new Promise(() => undefined))();`;
  await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], { timeout: TIMEOUT_MS });
});
