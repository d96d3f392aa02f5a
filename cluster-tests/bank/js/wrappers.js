// The retries, timeouts, handlers and queues that a program puts around its tools and subagents.
import { AsyncResource } from "node:async_hooks";
import { jobs } from "./steps.js";

export const TIMEOUT_MS = 500;

/** Runs a task in the context in which the queue was created. */
const enqueue = AsyncResource.bind((task) => new Promise((resolve) => setImmediate(() => resolve(task()))));

const PLACES = {
  inline: (call, signal) => call(signal),
  pool: (call, signal) => enqueue(AsyncResource.bind(() => call(signal))),
  // Even a bare context has the job, which the bank needs to attribute a request.
  "bare-pool": (call, signal, job = jobs.getStore()) => enqueue(() => jobs.run(job, call, signal)),
  background: (call, signal) => untilAborted(call(undefined), signal),
};

const WRAPPERS = {
  retry: (call) => call().catch(() => call()),
  // The program also discards a result, as if it had failed a validation.
  fallback: (call, fallback) => Promise.allSettled([call()]).then(() => fallback()),
  timeout: retryAfterTimeout,
  "catch-all": (call) => call().catch((error) => `Failed with ${error?.name}`),
};

/** Wraps an async function of one argument and an abort signal. */
export function wrapped(target, wrapper, concurrency, fallback = target) {
  return (argument, outer) => {
    const [call, other] = [target, fallback].map((one) => (inner) => {
      const signal = outer && inner ? AbortSignal.any([outer, inner]) : (outer ?? inner);
      return PLACES[concurrency]((given) => one(argument, given), signal);
    });
    return wrapper in WRAPPERS ? WRAPPERS[wrapper](call, other) : call();
  };
}

/** Aborts a slow call, and repeats it without a timeout. It does not wait for the first one to end. */
export async function retryAfterTimeout(call) {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
  try {
    return await untilAborted(call(timeout.signal), timeout.signal);
  } catch (error) {
    return timeout.signal.aborted ? call() : Promise.reject(error);
  } finally {
    clearTimeout(timer);
  }
}

function untilAborted(promise, signal) {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal?.addEventListener("abort", abort);
    promise.finally(() => signal?.removeEventListener("abort", abort)).then(resolve, reject);
  });
}
