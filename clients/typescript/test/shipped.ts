/** The package that is shipped, installed in an empty folder as a user installs it, beside the examples of the manual. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { freshNamespace } from "./common.js";
import { PACKAGE, ROOT } from "./nodes.js";

const STRICT =
  "--strict --exactOptionalPropertyTypes --skipLibCheck --module nodenext --target es2022 --lib es2023,dom,dom.asynciterable";

/** The expected output of the example in the client's manual page. Each platform formats objects differently. */
export const PRINTED =
  /^book a flight is version 1\n.*it had read plan \{\s*"?goal"?: ?['"]book a flight['"],\s*"?budget"?: ?400,?\s*\}\nhello \d+\nada plan false\n0\n$/s;

/** Surrounds the examples of the agent guide: connects, grants the approval that they wait for, and prints their results. */
const aroundGuide = (examples: string): string => `
import { Statehouse } from "statehouse-client";
const db = new Statehouse({ addresses: "localhost:3030" });
const approver = db.approvals("buyer");
await approver.approve(await approver.request("order-7", "buy", { item: "S-40", pieces: 200 }, { reason: "stock is low" }), "ada");
${examples}
console.log([state.version, receipt, (await db.get("ada", "report")).value, (await db.get("orders", "7")).exists].join(" "));
`;

export class Shipped {
  private constructor(readonly folder: string) {}

  /** Installs the package and compiles the examples of its page (example.js), the README (first.js) and the agent layer (guide.js). */
  static at(node: string): Shipped {
    const folder = mkdtempSync(join(tmpdir(), "statehouse-readme-"));
    after(() => rmSync(folder, { recursive: true, force: true }));
    const shipped = new Shipped(folder);
    shipped.run("npm", "pack", "--silent", "--pack-destination", folder, PACKAGE);
    const tarball = readdirSync(folder).find((file) => file.endsWith(".tgz")) as string;
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    shipped.run("npm", "install", "--offline", "--no-audit", "--no-fund", `./${tarball}`);
    const read = (file: string): string => readFileSync(join(PACKAGE, file), "utf8");
    const write = (name: string, text: string, around = (code: string): string => code): void => {
      const examples = [...text.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code);
      assert(examples.length > 0);
      writeFileSync(join(folder, name), around(examples.join("\n")).replaceAll(/localhost:3030(,localhost:\d+)*/g, node));
    };
    write("example.ts", read("../../docs/clients/typescript.md"));
    write("first.ts", read("../../README.md"), (code) => `${code}await db.close();`);
    const classes = ["sessions", "tools", "leases", "approvals", "budgets"].map((name) => read(`src/${name}.ts`));
    write("guide.ts", classes.join("").replace(/^ \* ?/gm, ""), aroundGuide);
    const sources = ["example.ts", "first.ts", "guide.ts"];
    shipped.run(join(PACKAGE, "node_modules/.bin/tsc"), ...sources, "--types", "", ...STRICT.split(" "));
    return shipped;
  }

  /** Runs a program there, in a namespace of its own. */
  run(command: string, ...args: string[]): string {
    const variables = { STATEHOUSE_NAMESPACE: freshNamespace(), STATEHOUSE_TIMEOUT: "60" };
    const env = { STATEHOUSE_DIST: join(ROOT, "dist"), ...process.env, ...variables };
    return execFileSync(command, args, { cwd: this.folder, encoding: "utf8", env });
  }
}
