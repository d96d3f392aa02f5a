/** Uses Node's modules where they are faster than the web APIs. They are looked up at run time, so bundlers see no import. */

/** The parts of `node:crypto` and `node:timers` that are used. */
interface Modules {
  "node:crypto": { createHash(algorithm: string): { update(text: string): { digest(encoding: "hex"): string } } };
  "node:timers": { setImmediate(act: () => void): unknown };
}

function builtin<Name extends keyof Modules>(name: Name): Modules[Name] | undefined {
  try {
    const scope = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
    return scope.process?.getBuiltinModule?.(name) as Modules[Name] | undefined;
  } catch {
    // Some edge runtimes define Node's functions as stubs that throw.
    return undefined;
  }
}

/** Calls a function after the pending promise callbacks, without a timer's delay. Undefined in browsers and at the edge. */
export const immediately = builtin("node:timers")?.setImmediate;

const createHash = builtin("node:crypto")?.createHash;

/** Returns the SHA-256 hash of a text, in hexadecimal. */
export async function sha256(text: string): Promise<string> {
  if (createHash !== undefined) {
    // Web Crypto would send each hash through the thread pool.
    return createHash("sha256").update(text).digest("hex");
  }
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return Array.from(new Uint8Array(hash), (byte) => byte.toString(16).padStart(2, "0")).join("");
}
