// Installs the dependencies of this package, or of the given folder, if the lock file or Node's version has changed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const home = process.argv[2] ?? fileURLToPath(new URL("..", import.meta.url));
const stamp = join(home, "node_modules/.made-for");
const wanted = createHash("sha256")
  .update(readFileSync(join(home, "package-lock.json")))
  .update(process.version)
  .digest("hex");
if (!existsSync(stamp) || readFileSync(stamp, "utf8") !== wanted) {
  console.error("Installing what the checks of TypeScript need ...");
  if (spawnSync("npm", ["ci", "--silent", "--no-audit", "--no-fund"], { cwd: home, stdio: "inherit" }).status !== 0) {
    console.error("the packages for the checks could not be installed; is a package registry reachable?");
    process.exit(1);
  }
  writeFileSync(stamp, wanted);
}
