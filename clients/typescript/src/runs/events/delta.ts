/** Encodes a request's messages against the previous request, so that storage grows linearly. */

import type { Piece } from "./events.js";

/** Encodes digests as ranges of `base` and literals. Also returns the positions of the literals. */
export function delta(
  base: readonly string[],
  names: readonly string[],
  isLastNew: boolean,
): { pieces: Piece[]; literals: number[] } {
  const known = new Set(base);
  const pieces: Piece[] = [];
  const literals: number[] = [];
  let cursor = 0;
  for (const [index, name] of names.entries()) {
    const found = known.has(name) && !(isLastNew && index === names.length - 1) ? base.indexOf(name, cursor) : -1;
    const last = pieces.at(-1);
    if (found < 0) {
      pieces.push(name);
      literals.push(index);
    } else if (Array.isArray(last) && last[1] === found) {
      cursor = ++last[1];
    } else {
      cursor = found + 1;
      pieces.push([found, cursor]);
    }
  }
  return { pieces, literals };
}

/** Reverses `delta`. */
export function expand(base: readonly string[], pieces: readonly Piece[]): string[] {
  return pieces.flatMap((piece) => (typeof piece === "string" ? piece : base.slice(...piece)));
}

/**
 * Returns the positions of the messages that the user has just sent: the last run of literal user messages.
 *
 * Literals that precede all retained messages are a summary or injected context, not input.
 */
export function userInput(roles: readonly string[], literals: readonly number[]): number[] {
  const candidates = literals.length === roles.length ? literals : literals.filter((at, index) => at !== index);
  let run: number[] = [];
  for (const at of candidates.filter((one) => roles[one] === "user")) {
    run = run.at(-1) === at - 1 ? [...run, at] : [at];
  }
  return run;
}
