/** Encodes text and bytes for keys and values. */

import { dataBytes, dataUrl } from "statehouse-client";
import { sha256 } from "./platform.js";

/** Matches half of a surrogate pair, which keys and agent IDs cannot contain. */
export const LONE_SURROGATE = /(\p{Surrogate})/u;

/** Percent-encodes one part of a key. A lone surrogate becomes `%uXXXX`. */
export function encodePart(part: string | number): string {
  const text = String(part);
  if (!LONE_SURROGATE.test(text)) {
    return encodeURIComponent(text);
  }
  return text
    .split(LONE_SURROGATE)
    .map((piece, index) => (index % 2 === 0 ? encodeURIComponent(piece) : `%u${piece.charCodeAt(0).toString(16)}`))
    .join("");
}

/** Reverses `encodePart`. */
export function decodePart(part: string): string {
  return part
    .split(/%u(\w{4})/)
    .map((piece, index) => (index % 2 === 0 ? decodeURIComponent(piece) : String.fromCharCode(Number.parseInt(piece, 16))))
    .join("");
}

export function toBase64(bytes: Uint8Array): string {
  const url = dataUrl(bytes);
  return url.slice(url.indexOf(",") + 1);
}

export const fromBase64 = (text: string): Uint8Array => dataBytes(`data:;base64,${text}`);

/** Returns the first 128 bits of the SHA-256 hash of a JSON text, in hexadecimal. */
export async function digest(json: string): Promise<string> {
  return (await sha256(json)).slice(0, 32);
}
