/** Transaction ids: UUIDs of version 7, which never go back. */

const COUNTER_MAX = 0xfff;

let millis = 0;
let counter = 0;

/** Generates a transaction id. Persist it before committing to make a retry safe even after a crash. */
export function newId(): string {
  const now = Date.now();
  if (now > millis) {
    millis = now;
    counter = 0;
  } else if (counter === COUNTER_MAX) {
    // A full counter borrows from the next millisecond; a clock that went back is ignored until it has caught up.
    millis++;
    counter = 0;
  } else {
    counter++;
  }
  const random = crypto.getRandomValues(new Uint8Array(8));
  random[0] = ((random[0] as number) & 0x3f) | 0x80;
  const tail = Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const head = millis.toString(16).padStart(12, "0");
  return `${head.slice(0, 8)}-${head.slice(8)}-7${counter.toString(16).padStart(3, "0")}-${tail.slice(0, 4)}-${tail.slice(4)}`;
}
