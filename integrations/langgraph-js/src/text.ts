/** Encodes text and bytes for keys and values. */

import { dataBytes, dataUrl } from "statehouse-client";

/** Matches half of a surrogate pair, which keys and agent IDs cannot contain. */
export const LONE_SURROGATE = /(\p{Surrogate})/u;

/** Percent-encodes one part of a key. A lone surrogate becomes `%uXXXX`. */
export function encodePart(part: string | number): string {
  return String(part)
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
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(json));
  return Array.from(new Uint8Array(hash, 0, 16), (byte) => byte.toString(16).padStart(2, "0")).join("");
}
