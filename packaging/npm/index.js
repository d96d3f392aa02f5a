"use strict";
// Finds and runs the programs in this platform's optional dependency.

const { spawn } = require("node:child_process");
const { constants } = require("node:os");
const { delimiter, dirname, join } = require("node:path");
const { optionalDependencies } = require("./package.json");

/**
 * Returns the directory of the programs, which is laid out like the program archive.
 *
 * @returns {string}
 */
function home() {
  const name = `statehouse-server-${process.platform}-${process.arch}`;
  if (!(name in optionalDependencies)) {
    throw new Error("the Statehouse server runs on Linux and macOS, on x64 and arm64; on Windows, use WSL");
  }
  try {
    return join(dirname(require.resolve(`${name}/package.json`)), "server");
  } catch (cause) {
    throw new Error(`statehouse-server needs the package ${name}, which is not installed; install it too`, { cause });
  }
}

/**
 * Runs a program with this process's arguments, forwards signals to it, and exits with its status.
 *
 * @param {"statehoused" | "statehousectl"} program
 * @returns {void}
 */
function run(program) {
  /** @param {Error} error */
  const fail = (error) => {
    console.error(`${program}: ${error.message}`);
    process.exit(1);
  };
  try {
    // The program's script needs bash and other standard tools.
    const env = { ...process.env, PATH: [process.env.PATH, "/usr/bin", "/bin"].filter(Boolean).join(delimiter) };
    const child = spawn(join(home(), "bin", program), process.argv.slice(2), { env, stdio: "inherit" });
    for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
      process.on(signal, () => child.kill(signal));
    }
    child.on("error", fail);
    child.on("exit", (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
  } catch (error) {
    fail(/** @type {Error} */ (error));
  }
}

module.exports = { home, run };
