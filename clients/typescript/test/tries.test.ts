/** The cases of failover that the clients of all languages share. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Attempts, Nodes, type Step } from "../src/attempts.js";
import { OutcomeUnknown, Refused, Unavailable } from "../src/index.js";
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
  readonly reached?: string;
  readonly steps: readonly {
    readonly at: number;
    readonly next?: object;
    readonly failed?: Failure;
    readonly mended?: boolean;
    readonly answered?: boolean;
  }[];
}

const table = JSON.parse(readFileSync(join(PACKAGE, "../failover-cases.json"), "utf8")) as {
  verdicts: Failure[];
  calls: Case[];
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

for (const one of table.calls) {
  test(one.name, () => {
    const nodes = new Nodes(one.nodes);
    if (one.reached !== undefined) {
      nodes.onResponse(one.reached);
    }
    const call = { name: "Commit", timeoutMs: one.timeout * 1000, tryTimeoutMs: 2000, id: one.write ? "the-id" : "" };
    const tries = new Attempts(nodes, call, retry, 100_000, () => 0);
    let address = "";
    for (const step of one.steps) {
      if (step.failed !== undefined) {
        tries.failed(address, verdict(step.failed));
      } else if (step.mended) {
        tries.renew(100_000 + step.at * 1000);
      } else if (step.answered) {
        tries.onResponse(address);
        assert.equal(nodes.inOrder()[0], address);
      } else {
        const told = tries.next(100_000 + step.at * 1000);
        assert.deepEqual(shown(told), step.next);
        address = "send" in told ? told.send : address;
      }
    }
  });
}
