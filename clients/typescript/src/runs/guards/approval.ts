/**
 * Applies a guard's `approval`, and does not take its no for an answer if that may come from a silent conversion.
 *
 * `amount > 500` is false for `undefined`, `null` and "9,000". A proxy notes which arguments the predicate reads. For each that
 * is no number, the predicate is then called again with a stand-in, which notes whether it is converted to one.
 */

import { isObject, isPlain } from "../common/values.js";
import { warnOnce } from "../common/warn.js";
import type { Arguments } from "./arguments.js";
import { type Guard, GuardError } from "./guard.js";
import { callWatched, type Reader, WHOLE } from "./reads.js";

/** A decimal number converts exactly, and dates and times are compared as texts. */
const COMPARABLE = /^(-?\d+(\.\d+)?$|\d{4}-\d\d|\d\d:\d\d)/;
const FORMATTED_AMOUNT = /^\W*\d[\d.,' ]*\W*$/;

type Predicate = (args: unknown) => unknown;

/** With `isLenient`, only an absent argument overrules the predicate, and any other doubt is a warning. */
export async function needsApproval(
  { approval = false }: Guard,
  tool: string,
  args: Arguments,
  isLenient = false,
): Promise<boolean> {
  if (typeof approval === "boolean") {
    return approval;
  }
  const [absent, suspects] = [new Set<string>(), new Set<string>()];
  const isSuspect = (path: string, member: unknown): boolean =>
    member === null ? !testsForNull(approval, path) : isLenient ? isAmount(member) && isNoNumber(member) : isNoNumber(member);
  const { answer, isBlind } = await callWatched(
    approval,
    () => args.values(),
    args.real,
    (path, member) => {
      (member === undefined ? absent : isSuspect(path, member) ? suspects : undefined)?.add(path);
      return member;
    },
  );
  if (typeof answer !== "boolean") {
    // The value may be a secret argument, so only its type is shown.
    const kind = answer === undefined || answer === null ? answer : `a value of type ${typeof answer}`;
    throw new GuardError(`the approval function of ${tool} returned ${kind}; it must return a boolean`);
  }
  if (answer) {
    return true;
  }
  if (absent.has(WHOLE) || (isBlind && absent.size === 0 && !isLenient)) {
    warnOnce(
      `the approval function of ${tool} read its object of arguments as one value or not at all, so the call needs an ` +
        "approval; take the arguments by name, as in ({ amount }) => amount > 500",
    );
    return true;
  }
  for (const path of absent) {
    warnOnce(
      `the approval function of ${tool} read ${path}, which the call lacks, so the call needs an approval; ` +
        "if the argument is optional, test for it with the operator in",
    );
    return true;
  }
  for (const path of suspects) {
    if (await usesAsNumber(approval, args, (at, member) => at === path && isSuspect(at, member))) {
      warnOnce(
        `the approval function of ${tool} used ${path} as a number, which it is not, so ` +
          `${isLenient ? "it may have skipped an approval that House requests" : "the call needs an approval"}; ` +
          "validate the argument before the call, or compare an optional one with null",
      );
      return !isLenient;
    }
  }
  return false;
}

async function usesAsNumber(
  predicate: Predicate,
  args: Arguments,
  isChosen: (...read: Parameters<Reader>) => boolean,
): Promise<boolean> {
  let isConverted = false;
  // parseFloat converts its argument to a text, as a template does. It makes NaN of "€50", and 9 of "9,000".
  const isParsed = (path: string): boolean =>
    new RegExp(`\\bparse(Float|Int)\\(\\s*(\\w+\\??\\.)*${nameOf(path)}\\s*[,)]`).test(String(predicate));
  const standIn: Reader = (path, member) => {
    // The operator + gives the hint "default", also when it joins two texts.
    const convert = (hint: string): unknown => {
      isConverted ||= hint === "number" || (hint === "default" ? isAmount(member) : isParsed(path));
      return isObject(member) ? "" : member;
    };
    return isChosen(path, member) ? Object.assign(Object(member), { [Symbol.toPrimitive]: convert }) : member;
  };
  try {
    await callWatched(predicate, () => args.values(), args.real, standIn);
  } catch {
    // The predicate has rejected the stand-in, although it accepts the real value.
  }
  return isConverted;
}

function isNoNumber(value: unknown): boolean {
  return typeof value === "string"
    ? !COMPARABLE.test(value)
    : typeof value === "boolean" || Array.isArray(value) || isPlain(value);
}

function isAmount(value: unknown): boolean {
  return value === null || (typeof value === "string" && FORMATTED_AMOUNT.test(value));
}

/** `tip !== null && tip > 50` gives the same answers as `tip > 50`, so only its code shows that null is expected. */
function testsForNull(predicate: Predicate, path: string): boolean {
  return new RegExp(`\\b${nameOf(path)}\\s*(\\?\\?|[!=]==?\\s*null\\b)`).test(String(predicate));
}

function nameOf(path: string): string | undefined {
  return /\w+(?=(\[\])*$)/.exec(path)?.[0];
}
