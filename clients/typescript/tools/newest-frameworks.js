// Replaces an adapter's installed packages with the newest releases of its frameworks, for the duration of a task.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";

const CLIENT = fileURLToPath(new URL("..", import.meta.url));
/** The development dependencies that keep their pinned versions. All others count as frameworks. */
const TOOLS = ["@types/node", "fast-check", "typescript", "vitest"];

const manifestOf = (folder) => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

/**
 * Runs `task` with the newest frameworks in the adapter's `node_modules`, and then restores the pinned ones. Returns false
 * if they could not be installed.
 *
 * The new directory lacks the stamp of install.js, so the next ordinary run replaces it even if this process is killed.
 */
export function withNewestFrameworks(adapter, task) {
  const staging = join(CLIENT, "../../target/newest-frameworks", basename(adapter));
  const { "statehouse-client": _, ...pins } = manifestOf(adapter).devDependencies;
  const frameworks = Object.keys(pins).filter((name) => !TOOLS.includes(name));
  if (frameworks.length === 0) {
    console.log(`skipped ${basename(adapter)}: its tests install no framework`);
    return true;
  }
  // This manifest has no lock file and none of the adapter's peer ranges. `--force` overrides the frameworks' own ranges.
  const dependencies = { ...pins, ...Object.fromEntries(frameworks.map((name) => [name, "latest"])) };
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { recursive: true });
  writeFileSync(join(staging, "package.json"), JSON.stringify({ private: true, dependencies }));
  const args = ["install", "--force", "--prefer-online", "--no-package-lock", "--no-audit", "--no-fund", "--loglevel=error"];
  if (spawnSync("npm", args, { cwd: staging, stdio: "inherit" }).status !== 0) {
    return false;
  }
  const [newest, pinned, inUse] = [join(staging, "node_modules"), join(staging, "pinned"), join(adapter, "node_modules")];
  symlinkSync(CLIENT, join(newest, "statehouse-client"));
  for (const name of frameworks) {
    console.log(`${basename(adapter)}: ${name} ${manifestOf(join(newest, name)).version} (pinned: ${pins[name]})`);
  }
  if (existsSync(inUse)) {
    renameSync(inUse, pinned);
  }
  try {
    renameSync(newest, inUse);
    task();
  } finally {
    rmSync(inUse, { recursive: true, force: true });
    if (existsSync(pinned)) {
      renameSync(pinned, inUse);
    }
  }
  return true;
}
