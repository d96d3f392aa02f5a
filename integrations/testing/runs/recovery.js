// Runs the `recovery` conversations of clients/run-cases.json through a binding, as conversations.js runs the others.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { CASES } from "./cases.js";
import { ofError, Player, playAll } from "./conversations.js";

export function testRecovery(name, build) {
  describe(`${name} recovers`, { concurrency: 4 }, () => {
    for (const conversation of CASES.recovery) {
      test(conversation.name, () => playAll(build, conversation, RecoveryPlayer));
    }
  });
}

class RecoveryPlayer extends Player {
  async act(step, session) {
    const { house } = this.worker.agent;
    const lastRun = async () => (await house.runs(session)).at(-1).id;
    if (step.serve) {
      return [await this.serve(step, session)];
    }
    if (step.during === "shutdown") {
      return this.shutDown(step, session);
    }
    if (step.during === "cancel") {
      this.world.step.beforePaying = async () =>
        assert.equal((await house.cancel(session, await lastRun())).inFlight.length, 1);
    } else if (step.hold || step.lift) {
      await (step.hold ? house.hold(step.hold) : house.lift(step.lift));
    } else if (step.cancel || step.retry) {
      await house[step.cancel ? "cancel" : "retry"](session, await lastRun());
    }
    return super.act(step, session);
  }

  async shutDown(step, session) {
    const [{ house, served }, stop] = [this.worker.agent, new AbortController()];
    this.world.step.beforePaying = () => stop.abort();
    const [, ends] = await Promise.all([
      house.serve(served, { signal: stop.signal }),
      super.act(step, session).finally(() => stop.abort()),
    ]);
    this.worker = this.newWorker();
    return ends;
  }

  async serve(step, session) {
    const [{ house, served, textOf }, stop, chunks] = [this.newWorker().agent, new AbortController(), []];
    const timer = setTimeout(() => stop.abort(), 60_000);
    let outcome = { end: "unserved" };
    const end = (run, how) => {
      outcome = { run, ...how };
      stop.abort();
    };
    await house.serve(served, {
      signal: stop.signal,
      onChunk: step.serve === "stream" ? (_run, chunk) => chunks.push(chunk) : undefined,
      // These cases separate the results in an answer with semicolons.
      onResult: async (run, result) => end(run, { end: "done", text: (await textOf(result)).replaceAll("\n", "; ") }),
      onPause: (run, [{ kind }]) => end(run, { end: kind }),
      onError: (run, error) => end(run, ofError(error)),
    });
    clearTimeout(timer);
    assert.equal(chunks.length > 0, step.serve === "stream");
    if (step.served_labels) {
      assert.deepEqual(outcome.run.labels, step.served_labels);
    }
    for await (const { done, result } of step.followed && outcome.end === "done" ? house.follow(session, outcome.run.id) : []) {
      assert.ok(!done || result.parts[0].content.includes(step.followed));
    }
    return outcome;
  }
}
