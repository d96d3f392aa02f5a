/** Reads and writes server-sent events. */

import { Buffer } from "node:buffer";
import type { Wire } from "./api.js";

export const DONE = "[DONE]";
const [LF, CR] = [10, 13];

/** An event's bytes, and the text of its data lines. */
export interface RawEvent {
  readonly bytes: Uint8Array;
  readonly data: string;
}

/** Splits a stream into events, wherever its chunks end. */
export class Decoder {
  private readonly pieces: Uint8Array[] = [];
  private previous: number | undefined = LF;

  /** Yields each event that the chunk completes. */
  *feed(chunk: Uint8Array): Iterable<RawEvent> {
    let start = 0;
    for (let at = 0; at < chunk.length; this.previous = chunk[at++]) {
      const byte = chunk[at];
      const isBlankLine = this.previous === LF ? byte === LF || byte === CR : this.previous === CR && byte === CR;
      if (isBlankLine) {
        at += Number(byte === CR && chunk[at + 1] === LF);
        this.pieces.push(chunk.subarray(start, at + 1));
        start = at + 1;
        yield this.flush();
      }
    }
    this.pieces.push(chunk.subarray(start));
  }

  /** Ends the current event. */
  flush(): RawEvent {
    const bytes = Buffer.concat(this.pieces.splice(0));
    const lines = new TextDecoder().decode(bytes).split(/[\r\n]/);
    return {
      bytes,
      data: lines.flatMap((line) => (line.startsWith("data:") ? line.slice("data:".length).trim() : [])).join("\n"),
    };
  }
}

export function encode(events: Iterable<Wire | string>): string {
  const linesOf = (event: Wire): string => `${event.type ? `event: ${event.type}\n` : ""}data: ${JSON.stringify(event)}`;
  return [...events].map((event) => `${typeof event === "string" ? `data: ${event}` : linesOf(event)}\n\n`).join("");
}
