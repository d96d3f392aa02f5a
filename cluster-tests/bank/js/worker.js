// The main loop of a Node worker. It runs the driver's jobs concurrently, and shuts down on SIGTERM as a web server does.
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { OutcomeUnknown, QuotaExceeded, Unavailable } from "statehouse-client";
import { GuardError, RunPaused } from "statehouse-client/runs";
import { shop } from "./shop.js";
import { jobs, reach, watchStoreRequests } from "./steps.js";

const GRACE_MS = 200;
const STATUSES = [
  [RunPaused, "paused"],
  [GuardError, "refused"],
  [QuotaExceeded, "refused"],
  [Unavailable, "unavailable"],
  [OutcomeUnknown, "unavailable"],
];

/** Serves jobs until the process is signaled or the driver closes the connection. `build` returns `{ house, handle }`. */
export async function serve(build) {
  const settings = JSON.parse(process.argv[2]);
  const driver = connect({ host: "127.0.0.1", port: settings.driver_port, noDelay: true });
  driver.on("close", () => process.exit(0));
  await once(driver, "connect");
  const report = (message) => driver.write(`${JSON.stringify(message)}\n`);
  report({ worker: settings.worker, pid: process.pid });
  watchStoreRequests();
  const support = build(shop(settings));
  process.on("SIGTERM", async () => {
    await sleep(GRACE_MS);
    await support.house.flush().finally(() => process.exit(0));
  });
  report({ type: "ready" });
  createInterface({ input: driver }).on("line", async (line) => {
    const job = JSON.parse(line);
    job.announce = () => report({ type: "fault", job: job.id });
    const [status, text = ""] = await jobs.run(job, () => run(support, job, settings));
    // The driver gives a fault that has not struck to another job.
    job.fault = null;
    report({ type: "result", job: job.id, status, text });
  });
}

async function run(support, job, settings) {
  try {
    if (job.kind === "ready") {
      return ["answered", JSON.stringify(await support.house.ready())];
    }
    const outcome = await support.handle(job);
    reach("answer");
    return outcome;
  } catch (error) {
    const chain = [...causes(error)];
    const status = STATUSES.find(([kind]) => chain.some((cause) => cause instanceof kind))?.[1] ?? "failed";
    if (status === "failed") {
      console.error(settings.namespace, job.id, error?.stack ?? error);
    }
    return [status, String(error)];
  }
}

function* causes(error) {
  yield error;
  for (const inner of [error?.errors, error?.cause, error?.error].flat().filter(Boolean)) {
    yield* causes(inner);
  }
}
