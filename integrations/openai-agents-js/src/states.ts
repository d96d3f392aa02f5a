/** Stores what another worker needs to continue a run. */

import type { AgentInputItem } from "@openai/agents";
import type { Statehouse } from "statehouse-client";

/** The agent that holds the state of each unfinished session. Erasure knows this name. */
const AGENT = "run-states";

/** The serialized `RunState` of a paused run, or an input that its recording does not reproduce. */
export interface StoredState {
  readonly statehouse_run: string;
  readonly state?: string;
  readonly input?: AgentInputItem[];
}

/** The place for the state of one session. */
export class StateSlot {
  private isFilled = false;

  constructor(
    private readonly db: Statehouse,
    private readonly sessionId: string,
  ) {}

  async load(): Promise<StoredState | undefined> {
    const { value } = await this.db.get<string>(AGENT, this.sessionId);
    this.isFilled = typeof value === "string";
    return typeof value === "string" ? JSON.parse(value) : undefined;
  }

  async save(stored: StoredState): Promise<void> {
    await this.db.put(AGENT, this.sessionId, JSON.stringify(stored));
    this.isFilled = true;
  }

  /** Deletes the state that this object has loaded or saved, if any. */
  async clear(): Promise<void> {
    if (this.isFilled) {
      await this.db.delete(AGENT, this.sessionId);
      this.isFilled = false;
    }
  }
}
