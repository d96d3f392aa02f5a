/** Values as JSON text and back. Integers keep every digit. */

import { UnserializableValue } from "./errors.js";

/** Any JSON value. An integer that a number cannot hold exactly is a bigint. */
export type Json = null | boolean | number | bigint | string | Json[] | { [name: string]: Json };

/** A value that is JSON text already. */
export class JsonText {
  constructor(readonly text: string) {}
}

/** What helps beside a value's own way to become one that JSON has. */
const REMEDIES: Readonly<Record<string, string>> = { Promise: "await it first", Uint8Array: "convert it with dataUrl" };

/** The JSON of a value; `name` stands for it in the error. What the value becomes later does not matter. */
export function encode(value: unknown, name: string): JsonText {
  try {
    return new JsonText(write(value, name, new Set()));
  } catch (error) {
    throw error instanceof RangeError ? new UnserializableValue(`${name} is nested too deeply for JSON`) : error;
  }
}

/** JSON.stringify would take NaN for null, a Map or a forgotten promise for {}, and refuse a bigint. */
function write(value: unknown, place: string, above: Set<object>): string {
  switch (typeof value) {
    case "string":
      // A lone surrogate is written as an escape.
      return JSON.stringify(value);
    case "boolean":
    case "bigint":
      return String(value);
    case "number":
      if (!Number.isFinite(value)) {
        throw new UnserializableValue(`${place} is ${value}, which JSON cannot represent; use null or a string`);
      }
      // With all its digits it would be read as a bigint, which only a bigint should be.
      return Number.isInteger(value) && !Number.isSafeInteger(value) ? value.toExponential() : String(value);
    case "object":
      return value === null ? "null" : writeObject(value, place, above);
    default:
      throw new UnserializableValue(
        `${place} is ${value === undefined ? "undefined" : `a ${typeof value}`}, which JSON cannot represent`,
      );
  }
}

function writeObject(value: object, place: string, above: Set<object>): string {
  if (value instanceof JsonText) {
    return value.text;
  }
  if (above.has(value)) {
    throw new UnserializableValue(`${place} contains itself`);
  }
  above.add(value);
  const text = writeParts(value, place, above);
  above.delete(value);
  return text;
}

function writeParts(value: object, place: string, above: Set<object>): string {
  if (Array.isArray(value)) {
    return `[${Array.from(value, (item, index) => write(item, `${place}[${index}]`, above)).join(",")}]`;
  }
  if (value instanceof Date && Number.isNaN(value.getTime())) {
    throw new UnserializableValue(`${place} is an invalid Date, which JSON cannot represent`);
  }
  // The bytes that Node reads from a file have a toJSON too, which makes a list of numbers that no client reads as bytes.
  if (!(value instanceof Uint8Array) && "toJSON" in value && typeof value.toJSON === "function") {
    return write(value.toJSON(), place, above);
  }
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  if (kind !== "Object") {
    throw new UnserializableValue(
      `${place} is a ${kind}, which JSON cannot represent; ${REMEDIES[kind] ?? "convert it first"}`,
    );
  }
  const members = Object.entries(value)
    // As everywhere in JavaScript, a member that is undefined is not there.
    .filter(([, member]) => member !== undefined)
    .map(([key, member]) => `${write(key, `a name in ${place}`, above)}:${write(member, `${place}.${key}`, above)}`);
  return `{${members.join(",")}}`;
}

/** Only in a text with so many digits in a row can there be an integer that a number does not hold. */
const LONG = /\d{16}/;

const NUMBER = /-?\d+(\.\d+)?([eE][-+]?\d+)?/g;

/** The value of a JSON text. With `decimals` numbers that have a fraction become strings, which keep every digit. */
export function decode(text: string, decimals = false): unknown {
  if (!decimals && !LONG.test(text)) {
    return JSON.parse(text);
  }
  // Begins a string that no server can have sent, because nobody else knows it.
  const mark = `${Math.random()}${Math.random()}:`;
  const marked = (number: string, fraction?: string, exponent?: string): string => {
    if (fraction !== undefined || exponent !== undefined) {
      return decimals ? `"${number}"` : number;
    }
    return Number.isSafeInteger(Number(number)) ? number : `"${mark}${number}"`;
  };
  return JSON.parse(replaceNumbers(text, marked), (_, value: unknown) =>
    typeof value === "string" && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value,
  );
}

/** Passes over the strings of a JSON text. A pattern that does so overflows the stack when one has many escapes. */
function replaceNumbers(text: string, replace: (number: string, fraction?: string, exponent?: string) => string): string {
  const parts: string[] = [];
  let at = 0;
  while (at < text.length) {
    const quote = text.indexOf('"', at);
    const start = quote < 0 ? text.length : quote;
    parts.push(text.slice(at, start).replace(NUMBER, replace));
    at = endOfString(text, start);
    parts.push(text.slice(start, at));
  }
  return parts.join("");
}

function endOfString(text: string, start: number): number {
  let end = text.indexOf('"', start + 1);
  while (end >= 0 && isEscaped(text, end)) {
    end = text.indexOf('"', end + 1);
  }
  return end < 0 ? text.length : end + 1;
}

function isEscaped(text: string, at: number): boolean {
  let first = at;
  while (text[first - 1] === "\\") {
    first--;
  }
  return (at - first) % 2 === 1;
}
