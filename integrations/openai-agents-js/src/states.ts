/** Stores what another worker needs to continue a run. */

import type { AgentInputItem, RunState } from "@openai/agents";
import type { Statehouse } from "statehouse-client";
import type { AnyAgent } from "./agents.js";
import type { Fence } from "./fence.js";

/** The agent that holds the state of each unfinished session. Erasure knows this name. */
const AGENT = "run-states";

/** The serialized `RunState` of a paused run, or an input that its recording does not reproduce. */
export interface StoredState {
  readonly statehouse_run: string;
  readonly state?: string;
  /** Whether `state` omits the SDK's context, because JSON cannot represent it. */
  readonly lacks_context?: boolean;
  readonly input?: AgentInputItem[];
  /** The items that the SDK had not written when `RunPaused` stopped it, and the number of items in the session then. */
  readonly unwritten?: { readonly after: number; readonly items: AgentInputItem[] };
}

/** Serializes a state, without the SDK's context if that is cyclic or holds a `BigInt`. */
export function serialize(state: RunState<unknown, AnyAgent>): Pick<StoredState, "state" | "lacks_context"> {
  try {
    return { state: state.toString() };
  } catch {
    const json = state.toJSON();
    return { state: JSON.stringify({ ...json, context: { ...json.context, context: {} } }), lacks_context: true };
  }
}

/** The place for the state of one session. */
export class StateSlot {
  private isFilled = false;

  constructor(
    private readonly db: Statehouse,
    private readonly sessionId: string,
    private readonly fence: Fence,
  ) {}

  async load(): Promise<StoredState | undefined> {
    const { value } = await this.db.get<string>(AGENT, this.sessionId);
    this.isFilled = typeof value === "string";
    return typeof value === "string" ? JSON.parse(value) : undefined;
  }

  async save(stored: StoredState): Promise<void> {
    await this.fence.check();
    await this.db.put(AGENT, this.sessionId, JSON.stringify(stored));
    this.isFilled = true;
  }

  /** Deletes the state that this object has loaded or saved, if any. */
  async clear(): Promise<void> {
    if (this.isFilled) {
      await this.fence.check();
      await this.db.delete(AGENT, this.sessionId);
      this.isFilled = false;
    }
  }
}
