/**
 * Copies and compares the values whose serialization depends only on their enumerable properties: plain data and LangChain's
 * own messages. Both take a small fraction of the time that LangGraph's serializer needs.
 */

import {
  AIMessage,
  AIMessageChunk,
  ChatMessage,
  FunctionMessage,
  HumanMessage,
  SystemMessage,
  ToolMessage,
} from "@langchain/core/messages";

type Fields = Record<string, unknown>;

/** The result of copying a value that contains anything else, such as a `Date`, a subclass of a message or a cycle. */
export const UNCOPYABLE = Symbol("uncopyable");

const CLASSES = [Object, AIMessage, AIMessageChunk, ChatMessage, FunctionMessage, HumanMessage, SystemMessage, ToolMessage];
const PROTOTYPES: ReadonlySet<unknown> = new Set([null, ...CLASSES.map((one) => one.prototype)]);
/** Also ends the copy of a cycle. */
const DEPTH_MAX = 64;

/** Returns a deep copy, or `UNCOPYABLE`. An object that occurs twice in the value is copied once. */
export function copy(value: unknown, copies = new Map<object, object>(), depth = 0): unknown {
  if (typeof value !== "object" || value === null) {
    return typeof value === "function" || typeof value === "bigint" || typeof value === "symbol" ? UNCOPYABLE : value;
  }
  const earlier = copies.get(value);
  if (earlier !== undefined) {
    return earlier;
  }
  const made = depth < DEPTH_MAX ? shallowCopy(value) : undefined;
  if (made === undefined || made.toJSON !== (value as Fields).toJSON) {
    return UNCOPYABLE;
  }
  for (const key of Array.isArray(made) ? made.keys() : Object.keys(made)) {
    const member = made[key];
    if (typeof member !== "string") {
      made[key] = copy(member, copies, depth + 1);
      if (made[key] === UNCOPYABLE) {
        return UNCOPYABLE;
      }
    }
  }
  copies.set(value, made);
  return made;
}

/** Returns whether a value still equals a result of `copy`, including the order of its properties. */
export function isSame(value: unknown, copied: unknown): boolean {
  if (typeof copied !== "object" || copied === null || typeof value !== "object" || value === null) {
    return Object.is(value, copied);
  }
  const [one, other] = [value as Fields, copied as Fields];
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other) || one.toJSON !== other.toJSON) {
    return false;
  }
  if (Array.isArray(other)) {
    return one.length === other.length && other.every((item, index) => isSame(one[index], item));
  }
  const keys = Object.keys(one);
  const expected = Object.keys(other);
  return keys.length === expected.length && keys.every((key, index) => key === expected[index] && isSame(one[key], other[key]));
}

/** Returns whether a value is an array that is serialized as its items. */
export function isPlainList(value: unknown): value is unknown[] {
  return Array.isArray(value) && Object.getPrototypeOf(value) === Array.prototype && !("toJSON" in value);
}

function shallowCopy(value: object): Fields | undefined {
  if (isPlainList(value)) {
    return [...value] as unknown as Fields;
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) {
    // Unlike an assignment, this keeps a property named `__proto__`.
    return { ...value };
  }
  return PROTOTYPES.has(prototype) ? Object.assign(Object.create(prototype), value) : undefined;
}
