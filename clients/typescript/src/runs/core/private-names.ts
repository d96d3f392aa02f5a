/** Checks that a framework still has the private names on which its binding relies. */

import { GuardError } from "../guards/guard.js";

/**
 * For bindings: throws `GuardError` unless each object has the names listed after it. The keys of `owners` label the
 * objects in the message, and `tested` maps each package to the version with which the binding is tested.
 */
export function requirePrivateNames(
  tested: Readonly<Record<string, string>>,
  owners: Readonly<Record<string, readonly [owner: object, ...names: string[]]>>,
): void {
  const missing = Object.entries(owners).flatMap(([label, [owner, ...names]]) =>
    names.filter((name) => !(name in owner)).map((name) => `${label}.${name}`),
  );
  if (missing.length > 0) {
    const versions = Object.entries(tested).map(([name, version]) => `${name}@${version}`);
    throw new GuardError(
      `the installed framework lacks ${missing.join(", ")}, which the Statehouse binding needs; ` +
        `upgrade the binding, or install the tested versions: ${versions.join(" ")}`,
    );
  }
}
