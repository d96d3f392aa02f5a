/** Detects that a run has stopped, where its framework does not report the end. */

const waiting = new Set<() => void>();

function expireAll(): void {
  for (const expire of [...waiting]) {
    expire();
  }
}

/** Calls `onIdle` after a delay or when the process has nothing left to do, unless the returned function is called first. */
export function whenIdle(delayMs: number, onIdle: () => void): () => void {
  const cancel = (): void => {
    clearTimeout(timer);
    if (waiting.delete(expire) && waiting.size === 0) {
      process.off("beforeExit", expireAll);
    }
  };
  const expire = (): void => {
    cancel();
    onIdle();
  };
  const timer = setTimeout(expire, delayMs).unref();
  if (waiting.add(expire).size === 1) {
    process.on("beforeExit", expireAll);
  }
  return cancel;
}
