/** The cases of failover that the clients of all languages share. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Attempts, Nodes, type Step } from "../src/attempts.js";
import { OutcomeUnknown, Refused, Unavailable } from "../src/index.js";
import { Pace, Timeouts } from "../src/pace.js";
import { judge, unsent, type Verdict } from "../src/verdict.js";
import type { ErrorCode } from "../src/wire.js";
import { PACKAGE } from "./nodes.js";

interface Failure {
  readonly status: string;
  readonly code?: ErrorCode;
  readonly text?: string;
  readonly details?: Record<string, string>;
  readonly unsent?: boolean;
  readonly silent?: boolean;
  readonly kind?: string;
}

interface Case {
  readonly name: string;
  readonly nodes: string[];
  readonly timeout: number;
  readonly write?: boolean;
  readonly is_budget_spent?: boolean;
  readonly reached?: string;
  readonly steps: readonly {
    readonly at: number;
    readonly next?: object;
    readonly failed?: Failure;
    readonly mended?: boolean;
    readonly answered?: boolean;
  }[];
}

type Attempt = [address: string, timeout: number, outcome: "answered" | "declined" | "lost", seconds: number];

const table = JSON.parse(readFileSync(join(PACKAGE, "../failover-cases.json"), "utf8")) as {
  verdicts: Failure[];
  calls: Case[];
  timeouts: { name: string; calls: { timeout: number; after?: number; allowance?: number; attempts: Attempt[] }[] }[];
  budgets: { name: string; steps: { at: number; calls?: number; refunds?: number; retries: number }[] }[];
};
const retry = { tryTimeoutMs: 2000, firstWaitMs: 10, longestWaitMs: 250, connectTimeoutMs: 3000 };

function verdict({ status, code, text = "", details = {}, ...told }: Failure): Verdict {
  if (told.unsent) {
    return unsent("connection refused", told.silent);
  }
  return judge(status, text, code === undefined ? undefined : { code, details });
}

/** A step as the table writes it, in seconds. */
function shown(step: Step): object {
  const seconds = (millis: number): number => Number((millis / 1000).toFixed(6));
  if ("send" in step) {
    return { send: step.send, timeout: seconds(step.timeoutMs) };
  }
  if ("waitMs" in step) {
    return { wait: seconds(step.waitMs) };
  }
  if (step.error instanceof Refused) {
    return { refused: step.error.code };
  }
  if (step.error instanceof OutcomeUnknown) {
    assert.equal(step.error.id, "the-id");
    return { unknown: true };
  }
  assert(step.error instanceof Unavailable);
  return { unavailable: true };
}

for (const one of table.verdicts) {
  test(`a failed try is judged: ${one.status} ${one.code ?? ""}`, () => {
    assert.equal(verdict(one).kind, one.kind);
  });
}

for (const one of table.timeouts) {
  test(`attempt timeouts: ${one.name}`, () => {
    const pace = new Pace();
    let now = 100_000;
    for (const { after = 0, allowance = 0, timeout, attempts } of one.calls) {
      now += after * 1000;
      const [timeouts, end] = [new Timeouts(pace, 2000, allowance * 1000), now + timeout * 1000];
      for (const [address, expected, outcome, seconds] of attempts) {
        assert.equal(Math.round(timeouts.begin(address, now, end - now)), Math.round(expected * 1000));
        now += seconds * 1000;
        timeouts[outcome](now);
      }
    }
  });
}

for (const one of table.budgets) {
  test(`retry budget: ${one.name}`, () => {
    const pace = new Pace();
    const times = <T>(length: number, task: () => T): T[] => Array.from({ length }, task);
    for (const { at, calls = 0, refunds = 0, retries } of one.steps) {
      times(calls, () => pace.noteCall());
      times(refunds, () => pace.refundRetry());
      assert.equal(times(100, () => pace.takeRetry(100_000 + at * 1000)).filter(Boolean).length, retries);
    }
  });
}

for (const one of table.calls) {
  test(one.name, () => {
    const nodes = new Nodes(one.nodes);
    if (one.reached !== undefined) {
      nodes.onResponse(one.reached);
    }
    for (let isLeft = one.is_budget_spent; isLeft;) {
      isLeft = nodes.pace.takeRetry(100_000);
    }
    const call = { name: "Commit", timeoutMs: one.timeout * 1000, tryTimeoutMs: 2000, id: one.write ? "the-id" : "" };
    const tries = new Attempts(nodes, call, retry, 100_000, () => 0);
    let address = "";
    for (const step of one.steps) {
      if (step.failed !== undefined) {
        tries.failed(address, verdict(step.failed), 100_000 + step.at * 1000);
      } else if (step.mended) {
        tries.renew(100_000 + step.at * 1000);
      } else if (step.answered) {
        tries.onResponse(address, 100_000 + step.at * 1000);
        assert.equal(nodes.inOrder()[0], address);
      } else {
        const told = tries.next(100_000 + step.at * 1000);
        assert.deepEqual(shown(told), step.next);
        address = "send" in told ? told.send : address;
      }
    }
  });
}
