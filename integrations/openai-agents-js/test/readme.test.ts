/** The example of the README runs. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { options } from "./common.js";

const home = fileURLToPath(new URL("../..", import.meta.url));

test("the example of the README runs", () => {
  const { addresses = "", namespace } = options();
  const [, program = ""] = /^```ts\n(.*?)^```$/ms.exec(readFileSync(`${home}README.md`, "utf8")) ?? [];
  const file = `${home}build/readme.mjs`;
  after(() => rmSync(file));
  const shared = program
    .replace('{ local } from "statehouse-client/local"', '{ Statehouse } from "statehouse-client"')
    .replace('await local("./state")', `new Statehouse(${JSON.stringify({ addresses })})`);
  writeFileSync(file, shared.replace("user-7", `${namespace}`));
  const printed = execFileSync(process.execPath, [file], { encoding: "utf8" });
  assert.equal(printed, "Seat 12, by the window.\n2 items\n");
});
