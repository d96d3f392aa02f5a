// The client's optional price list in a bundle that runs without `node_modules`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { buildSync } from "esbuild";

const CLIENT = new URL("../../../../clients/typescript/", import.meta.url);
const IMPORTS = {
  mjs: 'import { listPrice } from "statehouse-client/runs";',
  cjs: 'const { listPrice } = require("statehouse-client/runs");',
};

for (const [extension, imports] of Object.entries(IMPORTS)) {
  for (const hasPrices of [true, false]) {
    test(`an esbuild bundle runs ${hasPrices ? "with" : "without"} the price list, as .${extension}`, (t) => {
      const resolveDir = mkdtempSync(join(tmpdir(), "bundle-"));
      t.after(() => rmSync(resolveDir, { recursive: true }));
      const [modules, outfile] = [join(resolveDir, "node_modules"), join(resolveDir, `bundle.${extension}`)];
      for (const part of ["package.json", "dist", ...(hasPrices ? ["node_modules/@pydantic"] : [])]) {
        cpSync(new URL(part, CLIENT), join(modules, "statehouse-client", part), { recursive: true });
      }
      const contents = `${imports} listPrice("gpt-4o", { input: 1e6, output: 0 }).then((cost) => console.log(String(cost)));`;
      const format = extension === "mjs" ? "esm" : "cjs";
      buildSync({ stdin: { contents, resolveDir }, bundle: true, platform: "node", format, outfile, logLevel: "silent" });
      rmSync(modules, { recursive: true });
      const printed = execFileSync(process.execPath, [outfile], { encoding: "utf8", stdio: "pipe" });
      assert.equal(printed.trim(), hasPrices ? "2.5" : "undefined");
    });
  }
}
