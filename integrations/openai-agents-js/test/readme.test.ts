/** The session example of the adapter's page runs. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { options } from "./common.js";

const home = fileURLToPath(new URL("../..", import.meta.url));

test("the session example of the adapter's page runs", () => {
  const { addresses = "", namespace } = options();
  const page = readFileSync(`${home}../../docs/frameworks/openai-agents-js.md`, "utf8");
  const [, program = ""] = /^## The session$.*?^```ts\n(.*?)^```$/ms.exec(page) ?? [];
  const file = `${home}build/readme.mjs`;
  after(() => rmSync(file));
  const shared = program
    .replace('{ local } from "statehouse-client/local"', '{ Statehouse } from "statehouse-client"')
    .replace('await local("./state")', `new Statehouse(${JSON.stringify({ addresses })})`);
  writeFileSync(file, shared.replace("user-7", `${namespace}`));
  const printed = execFileSync(process.execPath, [file], { encoding: "utf8" });
  assert.equal(printed, "Seat 12, by the window.\n2 items\n");
});
