/** The examples of the adapter's page run, one after another. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { options } from "./common.js";

test("the examples of the adapter's page run", async () => {
  const home = join(import.meta.dirname, "..");
  const { addresses = "" } = options();
  const page = readFileSync(join(home, "../../docs/frameworks/langgraph-js.md"), "utf8");
  const examples = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code);
  const program = examples
    .join("\n")
    .replace('{ local } from "statehouse-client/local"', '{ Statehouse } from "statehouse-client"')
    .replace('await local("./state")', `new Statehouse(${JSON.stringify({ addresses })})`)
    .replace('"t1"', `"${Date.now()}"`);
  mkdirSync(join(home, "build"), { recursive: true });
  const file = join(home, "build/readme.ts");
  writeFileSync(file, program);
  const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
  await import(/* @vite-ignore */ file);
  expect(log.mock.calls).toEqual([[["Ada", "Hello, Ada!", "Bob", "Hello, Bob!"]], [1]]);
});
