/** Encodes binary data as data URLs (RFC 2397), the form that nodes and all clients recognize. */

const TYPE = /^[\w.+!#$&^-]+\/[\w.+!#$&^=; :/-]+$/;
const HEAD = /^data:[^,]*;base64,/;

/** The number of bytes passed to one call of `String.fromCharCode`. */
const CHUNK = 8192;

/** Encodes bytes with a media type such as `image/png` as a data URL. `dataBytes` decodes it. */
export function dataUrl(content: Uint8Array, contentType = "application/octet-stream"): string {
  if (!TYPE.test(contentType)) {
    throw new TypeError(`contentType is '${contentType}'; use a media type such as image/png`);
  }
  let text = "";
  for (let at = 0; at < content.length; at += CHUNK) {
    text += String.fromCharCode(...content.subarray(at, at + CHUNK));
  }
  return `data:${contentType};base64,${btoa(text)}`;
}

/** Decodes a data URL created by `dataUrl`. Throws `TypeError` for other values. */
export function dataBytes(value: unknown): Uint8Array {
  if (typeof value !== "string" || !HEAD.test(value)) {
    throw new TypeError("this value does not represent bytes");
  }
  return Uint8Array.from(atob(value.slice(value.indexOf(",") + 1)), (letter) => letter.charCodeAt(0));
}
