/** A recorded conversation, with the values that its steps read. */

import { readFile, writeFile } from "node:fs/promises";
import type { Statehouse } from "../client.js";
import { Compacted, NotFound } from "../errors.js";
import { decode, encode } from "../json.js";
import { MAIN } from "../placing.js";
import type { Entry } from "../values.js";
import { type ListedRead, runPayload } from "./events.js";
import type { RecordedValue } from "./forks.js";
import { masker } from "./masker.js";
import { type Mask, maskSecrets } from "./masking.js";
import type { Message } from "./messages.js";
import { type RecordedEvent, Rerun } from "./rerun.js";

const FORMAT = "statehouse-recording";

/** Options of `Recording.rerun`. */
export interface RerunOptions {
  /** The tools that really run, unless they are guarded. By default none does. */
  live?: readonly string[] | undefined;
  /**
   * Whether each step sees the state at the time of the recording (the default) or the current state. The step's writes
   * go to a temporary timeline.
   */
  state?: "recorded" | "current" | undefined;
}

/** The user's side of a recording. */
export interface RerunInput {
  /** The user's messages to the outermost agent, with all their parts. */
  readonly messages: readonly Message[];
  /** The text of each of `messages`. */
  readonly inputs: readonly string[];
}

/** The events of a session, and the values that each event's step read, indexed by the event's key. */
export class Recording {
  private constructor(
    readonly sessionId: string,
    readonly events: readonly RecordedEvent[],
    readonly state: Readonly<Record<string, readonly RecordedValue[]>>,
    private readonly isFromFile: boolean,
  ) {}

  /**
   * Fetches the recording of a session. `mask` is applied to the values that the steps read. Values that retention has
   * removed are left out.
   */
  static async fetch(db: Statehouse, sessionId: string, o: { mask?: Mask | undefined } = {}): Promise<Recording> {
    const mask = masker(o.mask ?? maskSecrets);
    const events = await runEvents(db, sessionId);
    const state: Record<string, RecordedValue[]> = {};
    for (const { payload } of events) {
      const step = payload.key.replace(/\/reads\/\d+$/, "");
      for (const read of payload.reads ?? []) {
        const entry = await entryOf(db, read);
        if (entry !== undefined) {
          state[step] ??= [];
          state[step].push({ ...read, commit_ts: entry.commitTs, exists: entry.exists, value: mask(entry.value ?? null) });
        }
      }
    }
    return new Recording(sessionId, events, state, false);
  }

  /** Reads a file that `save` or the dashboard wrote. */
  static async load(path: string | URL): Promise<Recording> {
    const text = (await readFile(path, "utf8")).replace(/^\uFEFF/, "");
    const file = decode(text) as
      | (Pick<Recording, "events" | "state"> & { format: string; v: number; session_id: string })
      | null;
    if (file?.format !== FORMAT || file.v !== 1) {
      throw new TypeError(`${path} is not a Statehouse recording of version 1`);
    }
    return new Recording(file.session_id, file.events, file.state, true);
  }

  /** Writes the recording as JSON, one event per line. The file contains the conversation and the values read. */
  async save(path: string | URL): Promise<void> {
    const head = encode({ format: FORMAT, v: 1, session_id: this.sessionId, state: this.state }, "the recording").text;
    const events = this.events.map((event) => encode(event, "the event").text);
    await writeFile(path, `${head.slice(0, -1)},"events":[\n${events.join(",\n")}\n]}\n`);
  }

  /**
   * Runs `task`, in which agents get their model responses and tool results from this recording.
   *
   * Throws `Diverged` at the first difference, or if the task stops early. A rerun that reads no state needs no server.
   */
  async rerun<T>(task: (input: RerunInput) => PromiseLike<T> | T, o: RerunOptions = {}): Promise<T> {
    const { live = [], state = "recorded" } = o;
    if (!Array.isArray(live) || !["recorded", "current"].includes(state)) {
      throw new TypeError("live must be a list of tool names, and state 'recorded' or 'current'");
    }
    const scope = { live: new Set(live), isCurrent: state === "current", seeds: this.isFromFile ? this.state : undefined };
    const rerun = new Rerun(this.sessionId, this.events, scope);
    const { messages } = rerun;
    const inputs = messages.map(({ parts }) => parts.map((part) => (part.type === "text" ? part.content : "")).join(""));
    return rerun.run(() => task({ messages, inputs }));
  }
}

/** Returns the events that runs have recorded in a session. */
export async function runEvents(db: Statehouse, sessionId: string): Promise<RecordedEvent[]> {
  const events: RecordedEvent[] = [];
  for await (const event of db.with({ role: "recorder" }).sessions.events(sessionId)) {
    const payload = runPayload(event.payload);
    if (payload !== undefined) {
      events.push({ sequence: event.sequence, type: event.type, time: event.time.toISOString(), payload });
    }
  }
  return events;
}

/** Returns the key version that an event lists in `reads`, or undefined if it is no longer stored. */
export async function entryOf(
  db: Statehouse,
  { namespace, timeline = MAIN, agent, key, version }: ListedRead,
): Promise<Pick<Entry, "value" | "exists" | "commitTs"> | undefined> {
  if (version === 0) {
    return { value: undefined, exists: false, commitTs: 0 };
  }
  try {
    return await db.with({ namespace, timeline, role: "recorder" }).get(agent, key, { version });
  } catch (error) {
    if (error instanceof Compacted || error instanceof NotFound) {
      return undefined;
    }
    throw error;
  }
}
