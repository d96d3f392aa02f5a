/** Applies a mask to the values that strings contain: JSON, pieces of JSON, and text in base64. */

import { isUtf8 } from "node:buffer";
import { decode, encode, type Json } from "../../json.js";
import { isSame, toJson } from "./digest.js";
import type { Mask } from "./masking.js";

/** Each opening bracket that starts no JSON costs a scan of the text. */
const FAILED_SCANS_MAX = 32;
const BASE64_START = /^(data:[^,]{0,200};base64,)?(?=[A-Za-z0-9+/]{14})/;

/** Returns the text with `mask` applied to each value in it. The parts that the mask leaves alone keep their spelling. */
export function maskEmbedded(text: string, mask: Mask): string {
  return text.includes('"') ? maskJson(text, mask) : maskBase64(text, mask);
}

function maskJson(text: string, mask: Mask): string {
  const opening = /^\s*(?="\s*[[{])|(?=\{\s*"|\[\s*["[{])/g;
  let [result, done, failures] = ["", 0, 0];
  for (let found = opening.exec(text); found && failures < FAILED_SCANS_MAX; found = opening.exec(text)) {
    const start = opening.lastIndex;
    const piece = text.slice(start, endOfValue(text, start));
    const value = parse(piece);
    if (value === undefined) {
      failures++;
      opening.lastIndex++;
    } else {
      result += maskMembers(text.slice(done, start), mask) + respell(piece, value, mask(value));
      done = start + piece.length;
      opening.lastIndex = done;
    }
  }
  return result + maskMembers(text.slice(done), mask);
}

/** Masks the strings and numbers of a truncated or malformed object, each under its name. */
function maskMembers(text: string, mask: Mask): string {
  const member = /"([^"\\]{1,200})"\s*:\s*(?="|(-?\d[\d.]*))/g;
  let [result, done] = ["", 0];
  for (let found = member.exec(text); found; found = member.exec(text)) {
    const [[, name = "", number], start] = [found, member.lastIndex];
    const piece = number ?? text.slice(start, endOfValue(text, start));
    const value = parse(piece) ?? parse(`${piece}"`) ?? piece;
    result += text.slice(done, start) + respell(piece, value, Object(mask({ [name]: value }))[name] ?? null);
    done = start + piece.length;
    member.lastIndex = done;
  }
  return result + text.slice(done);
}

function maskBase64(text: string, mask: Mask): string {
  const head = BASE64_START.exec(text)?.[0];
  const data = head === undefined ? "" : text.slice(head.length);
  const bytes = data === "" ? undefined : Buffer.from(data, "base64");
  if (bytes === undefined || !isUtf8(bytes) || bytes.toString("base64") !== data) {
    return text;
  }
  return head + Buffer.from(String(mask(bytes.toString()))).toString("base64");
}

/** Returns the position after the string, array or object that begins at `start`, or the text's length. */
function endOfValue(text: string, start: number): number {
  let [depth, isInString] = [0, false];
  for (let at = start; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') {
      isInString = !isInString;
    } else if (isInString) {
      at += Number(character === "\\");
    } else {
      depth += Number("[{".includes(character)) - Number("]}".includes(character));
    }
    if (depth === 0 && !isInString) {
      return at + 1;
    }
  }
  return text.length;
}

function parse(text: string): Json | undefined {
  try {
    return decode(text) as Json;
  } catch {
    return undefined;
  }
}

function respell(text: string, value: Json, masked: Json): string {
  return isSame(toJson(value), masked) ? text : encode(masked, "the masked value").text;
}
