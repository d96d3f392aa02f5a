/** Generates transaction ids, which are monotonically increasing version 7 UUIDs. */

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
    // Counter overflow carries into the next millisecond. A clock that stepped back is ignored until it catches up.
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
