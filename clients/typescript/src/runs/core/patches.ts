/** Installs and checks the process-wide patches of the bindings. */

import { sharedState } from "../../copies.js";
import { warnOnce } from "../common/warn.js";
import { GuardError } from "../guards/guard.js";

// biome-ignore lint/suspicious/noExplicitAny: any method can be wrapped
type Method = (this: any, ...args: any[]) => any;

const patched = sharedState("patches/patched", () => new WeakMap<object, Set<string>>());
/** The stand-ins of `isPatched`, each with the names of the patches that it has reached. */
const probes = sharedState("patches/probes", () => new WeakMap<object, Set<string>>());
/** By a patched method's current function, the result of its check. */
const checks = sharedState("patches/checks", () => new WeakMap<object, Promise<boolean>>());

/** For bindings: replaces a method with the result of `wrap`, unless it has been replaced before. */
export function patch<M extends Method>(owner: object, name: string, wrap: (original: M) => M): void {
  const names = patched.get(owner) ?? new Set<string>();
  if (names.has(name) || typeof Reflect.get(owner, name) !== "function") {
    return;
  }
  patched.set(owner, names.add(name));
  const wrapped = wrap(Reflect.get(owner, name));
  function replacement(this: object, ...args: unknown[]): unknown {
    if (probes.get(this)?.add(name)) {
      throw new Error("the probe has reached the patch");
    }
    return wrapped.apply(this, args);
  }
  Reflect.defineProperty(owner, name, { value: replacement, writable: true, configurable: true });
}

/**
 * For bindings: returns whether a public method still leads to the patch of `name`. It calls `entry` on an empty stand-in of
 * the class, so no code of the application runs.
 */
export function isPatched(owner: object, name: string, entry = name, ...args: unknown[]): Promise<boolean> {
  const current: object = Object(Reflect.get(owner, name));
  const check = async (): Promise<boolean> => {
    const [probe, reached] = [Object.create(owner), new Set<string>()];
    probes.set(probe, reached);
    await (async () => probe[entry](...args))().catch(() => undefined);
    return reached.has(name);
  };
  const result = checks.get(current) ?? check();
  checks.set(current, result);
  return result;
}

/** For bindings: throws `GuardError` if the run's guards or budgets depend on a patch that fails. Otherwise warns once. */
export function reportFailedPatch(isNeeded: boolean, problem: string, remedy: string): void {
  if (isNeeded) {
    throw new GuardError(`${problem}, so guards and budgets would miss calls; ${remedy}`);
  }
  warnOnce(`${problem}, so some calls may not be recorded; ${remedy}`);
}
