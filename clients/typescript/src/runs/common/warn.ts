/** Reports problems that do not stop a run. */

/** Emits a process warning, which Node prints to standard error by default. */
export function warn(message: string): void {
  process.emitWarning(message, "StatehouseWarning");
}
