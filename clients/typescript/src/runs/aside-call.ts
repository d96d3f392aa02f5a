/** Model calls outside an agent's main loop: those of summarizers, of subagents without a recorder, and of tools. */

import { Refused } from "../errors.js";
import type { Json } from "../json.js";
import { settlement } from "./charges.js";
import type { Fields } from "./events.js";
import { enclosingTools } from "./frames.js";
import type { Write } from "./journal.js";
import type { ModelReply, ModelRequest } from "./messages.js";
import { ModelStep } from "./model-step.js";
import type { Run } from "./run.js";
import { enclosingRuns } from "./scope.js";
import type { Settings } from "./settings.js";

/** The `parent` of a call that no tool encloses. */
const OUTSIDE_TOOLS = "aside";

/**
 * A call that is recorded, charged and rerun, but never starts a run and is no part of its path. A resumed run makes it
 * again, and the server recognizes the guarded calls that it plans by their arguments.
 */
export class AsideCall extends ModelStep {
  constructor(settings: Settings, owner: Run, request: ModelRequest) {
    super(settings, owner, { agent: settings.journals.agent, parent: enclosingTools()[0]?.key ?? OUTSIDE_TOOLS }, request);
  }

  async begin(): Promise<Json | undefined> {
    const { journal, rerun } = this;
    if (rerun !== undefined) {
      return rerun.aside(this.lane, this.whole);
    }
    await this.fenced(async (fence) => {
      await (journal.isLoaded || journal.catchUp());
      // After `prepare`, the provider has already been called, so the call must be recorded even if the run is lost.
      await this.submit({ events: this.requestEvents(), ...(this.began === 0 && fence) });
      this.owner.inFlight.set(this, this.key);
    });
    this.began ||= performance.now();
    return undefined;
  }

  /**
   * Reserves without recording, for a call that may turn out to have a recorder of its own. Call `begin` or `withdraw`
   * once that is known. In a rerun, it returns the native form of the recorded response, if this is an aside.
   */
  async prepare(): Promise<Json | undefined> {
    if (this.rerun !== undefined) {
      return this.rerun.aside(this.lane, this.whole, true);
    }
    await this.fenced((fence) => this.submit({ events: [], ...fence }));
    this.began = performance.now();
    return undefined;
  }

  async withdraw(): Promise<void> {
    const call = settlement(this.takeReservation(), {});
    await (call && this.journal.locked(() => this.journal.append({ events: [], call })));
  }

  async finish(reply: ModelReply): Promise<undefined> {
    if (this.settle()) {
      const write = await this.response(reply, {});
      await this.journal.locked(() => this.journal.append(write)).finally(() => this.close());
    }
    return undefined;
  }

  protected get common(): Fields {
    const { owner, lane, journal } = this;
    const { isOwned, info } = owner.ownership;
    // The server takes a run's input from the events before the first request that names it.
    const hasBegun = lane.parent !== OUTSIDE_TOOLS || (isOwned && journal.log.responsesOf(owner.id).length > 0);
    return { run: hasBegun ? owner.id : undefined, aside: true, ...(info.attempt > 1 && { attempt: info.attempt }) };
  }

  protected async close(): Promise<void> {
    this.owner.inFlight.delete(this);
  }

  private fenced(write: (fence: Pick<Write, "run">) => Promise<void>): Promise<void> {
    const { journal } = this;
    const { ownership } = this.owner;
    return journal.locked(() =>
      write({ run: ownership.isOwned ? ownership.fence : undefined }).catch((error: unknown) => {
        const isRestarted = error instanceof Refused && error.details.reason === "session_restarted";
        if (!isRestarted && !ownership.isMissing(error)) {
          throw ownership.isOwned ? ownership.failed(error) : error;
        }
        journal.reset();
        return write({});
      }),
    );
  }
}

/** For bindings: starts a call outside the main loop of the enclosing run. Returns undefined outside recorded runs. */
export function asideCall(describe: () => ModelRequest): AsideCall | undefined {
  const [[tool], [innermost]] = [enclosingTools(), enclosingRuns()];
  const run = tool?.run ?? innermost;
  return run && new AsideCall(tool?.settings ?? run.settings, run, describe());
}
