/** Applies the application's mask, which may throw, to everything that is recorded. */

import type { Json } from "../../json.js";
import { isSame, toJson } from "./digest.js";
import { maskEmbedded } from "./embedded.js";
import type { Mask } from "./masking.js";
import { callPart, type Message, type Part, textPart } from "./messages.js";
import { hasPlaceholder, isPlaceholder, placeholder } from "./placeholders.js";

/** Converts a value to JSON and masks it. If the mask fails, the result is a placeholder, whatever `T` is. */
export type Masker = <T = Json>(value: unknown) => T;

const MASK_FAILED = "the mask failed";

/** Returns a masker. Version 0.2 did not look inside strings, and the keys and digests that it stored depend on that. */
export function masker(mask: Mask, looksInside = true): Masker {
  const apply = (value: unknown): Json => {
    const masked = mask(toJson(value));
    if (masked === undefined || masked instanceof Promise) {
      throw new TypeError("a mask must return JSON");
    }
    return looksInside ? inside(toJson(masked)) : toJson(masked);
  };
  const inside = (value: Json): Json => {
    if (typeof value !== "object" || value === null) {
      return typeof value === "string" ? attempt(() => maskEmbedded(value, apply)) : value;
    }
    return Array.isArray(value)
      ? value.map(inside)
      : Object.fromEntries(Object.entries(value).map(([name, member]) => [name, inside(member)]));
  };
  return <T>(value: unknown) => attempt(() => apply(value)) as T;
}

/** Masks messages. If the mask fails, they keep their roles and the ids of their tool calls. */
export function maskMessages(masked: Masker, messages: readonly Message[]): Message[] {
  const all = masked<unknown>(messages);
  const isWhole = Array.isArray(all) && all.length === messages.length && all.every(isMessage);
  return isWhole ? all : messages.map((message) => maskMessage(masked, message));
}

export function maskMessage(masked: Masker, message: Message): Message {
  const whole = masked<unknown>(message);
  return isMessage(whole) ? whole : { role: message.role, parts: message.parts.map((part) => maskPart(masked, part)) };
}

/** Masks an object. If the mask fails, it keeps its members' names. */
export function maskFields(masked: Masker, fields: Readonly<Record<string, unknown>>): Record<string, Json> {
  const whole = masked<Record<string, Json>>(fields);
  const alone = (name: string): Json => Object(masked({ [name]: fields[name] }))[name] ?? placeholder(MASK_FAILED);
  return isPlaceholder(whole) ? Object.fromEntries(Object.keys(fields).map((name) => [name, alone(name)])) : Object(whole);
}

/** Returns whether the recorded form of a value cannot stand in for it. */
export function isAltered(recorded: unknown, real: unknown): boolean {
  return hasPlaceholder(recorded) || !isSame(recorded, toJson(real));
}

function maskPart(masked: Masker, part: Part): Part {
  if (part.type === "tool_call") {
    return callPart(String(part.id), String(part.name), masked(part.arguments));
  }
  if (part.type === "tool_call_response") {
    return { type: part.type, id: part.id, response: masked(part.response) };
  }
  const shown = masked<Part | null>(part);
  return shown?.type === undefined ? textPart(placeholder(MASK_FAILED)) : shown;
}

function isMessage(value: unknown): value is Message {
  const { parts } = Object(value);
  return Array.isArray(parts) && parts.every((part) => part !== null);
}

function attempt(mask: () => Json): Json {
  try {
    return mask();
  } catch {
    return placeholder(MASK_FAILED);
  }
}
