// Shows what a binding does with a release of its framework that has renamed private names.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

const moduleOf = (source) => `data:text/javascript,${encodeURIComponent(source)}`;

/**
 * Runs `source` as a module in the package `home`, with `names` renamed throughout its dependencies. The module defines
 * `probes`, a list of functions. Returns the error that each throws.
 */
export function errorsWithout(home, names, source) {
  const hooks = `
    export async function load(url, context, next) {
      const loaded = await next(url, context);
      return loaded.source && url.includes("/node_modules/")
        ? { ...loaded, source: String(loaded.source).replace(/\\b(${names.join("|")})\\b/g, "$1Renamed") }
        : loaded;
    }`;
  const register = `import { register } from "node:module"; register(${JSON.stringify(moduleOf(hooks))});`;
  const program = `${source}
    const outcomes = await Promise.allSettled(probes.map(async (probe) => probe()));
    console.log(JSON.stringify(outcomes.map(({ reason }) => ({ name: reason?.name, message: reason?.message }))));`;
  const args = ["--import", moduleOf(register), "--input-type=module", "--eval", program];
  return JSON.parse(execFileSync(process.execPath, args, { cwd: home, encoding: "utf8" }));
}

/** Asserts that an error lists exactly the missing names, and the versions of `packages` in the lock file of `home`. */
export function assertMissing(error, missing, home, packages) {
  const lock = JSON.parse(readFileSync(new URL("package-lock.json", home), "utf8"));
  const tested = packages.map((name) => `${name}@${lock.packages[`node_modules/${name}`].version}`);
  assert.equal(error.name, "GuardError", error.message);
  assert.deepEqual(/lacks (.*), which/.exec(error.message)[1].split(", "), missing);
  assert.equal(error.message.split("tested versions: ")[1], tested.join(" "), "TESTED must match the lock file");
}
