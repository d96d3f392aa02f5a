/** The framework-neutral part of every binding. */

import { type CallOptions, pause } from "../calls.js";
import { callsOf, type Statehouse } from "../client.js";
import type { PausePage } from "../contract.js";
import { NotFound } from "../errors.js";
import type { Json } from "../json.js";
import { exact, type Money } from "../sessions.js";
import { namedSession, observeReads } from "./context.js";
import { toJson } from "./digest.js";
import { stepOf } from "./events.js";
import { checkGuard, type Guard, GuardError } from "./guard.js";
import { Journals } from "./journals.js";
import { type Mask, maskSecrets } from "./masking.js";
import type { ModelRequest } from "./messages.js";
import { ModelCall } from "./model-call.js";
import { listPrice, type Price } from "./prices.js";
import { entryOf, runEvents } from "./recording.js";
import { currentRerun } from "./rerun.js";
import type { Settings } from "./settings.js";
import { ToolCall, type ToolRequest } from "./tool-call.js";

const POLL_MS = 1000;
const REPEAT_MS = 60_000;

/** Options of a recorder. */
export interface RecorderOptions {
  /** The guard for each tool name. */
  guards?: Readonly<Record<string, Guard>> | undefined;
  /**
   * The amount in USD that each model call reserves from the budgets. If neither this nor `reserveTokens` is set,
   * budgets do not apply.
   */
  reserve?: Money | undefined;
  /** The number of tokens that each model call reserves. Required if a budget limits tokens. */
  reserveTokens?: number | undefined;
  /** Labels for new sessions. Each also selects the budget `label:NAME=VALUE`. */
  labels?: Readonly<Record<string, string>> | undefined;
  /** Default: `listPrice`. */
  price?: Price | undefined;
  /** Default: `maskSecrets`. */
  mask?: Mask | undefined;
  /** With "warn", the default, a run continues if its events cannot be stored. Guards and budgets always throw. */
  onError?: "warn" | "throw" | undefined;
}

/** A value that a conversation had read. */
export interface Source {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  /** Undefined if the key had no value, or if that version is no longer stored. */
  readonly value: Json | undefined;
  /** The event of the step that read it. */
  readonly sequence: number;
  /** The tool that read it; empty for a read outside tools. */
  readonly tool: string;
}

/** Records and guards the runs of one agent. Share one among all its conversations. */
export class Recorder {
  readonly guards: ReadonlyMap<string, Guard>;
  private readonly db: Statehouse;
  private readonly settings: Settings;

  /**
   * @param db the client whose namespace holds the sessions, approvals, budgets and tool results
   * @param agent the agent's name, which labels its sessions and selects the budget `agent:NAME`
   */
  constructor(
    db: Statehouse,
    readonly agent: string,
    options: RecorderOptions = {},
  ) {
    const {
      guards = {},
      reserve,
      reserveTokens,
      labels = {},
      price = listPrice,
      mask = maskSecrets,
      onError = "warn",
      ...unknown
    } = options;
    if (Object.keys(unknown).length > 0) {
      const known = "guards, reserve, reserveTokens, labels, price, mask, onError";
      throw new TypeError(`unknown option ${Object.keys(unknown).join(", ")}; the options are ${known}`);
    }
    if (typeof agent !== "string" || agent === "") {
      throw new TypeError(`agent is '${agent}'; it must be a non-empty name`);
    }
    if (onError !== "warn" && onError !== "throw") {
      throw new TypeError(`onError is '${onError}'; it must be 'warn' or 'throw'`);
    }
    if (reserve !== undefined && !(Number(reserve) > 0)) {
      throw new TypeError(`reserve is '${reserve}'; it must be a positive amount of USD, such as '0.05'`);
    }
    if (reserveTokens !== undefined && !(Number.isSafeInteger(reserveTokens) && reserveTokens > 0)) {
      throw new TypeError(`reserveTokens is '${reserveTokens}'; it must be a positive integer`);
    }
    if (!Object.values(labels).every((value) => typeof value === "string")) {
      throw new TypeError("the values of labels must be strings");
    }
    this.guards = guards instanceof Map ? new Map(guards) : new Map(Object.entries(guards));
    for (const [tool, guard] of this.guards) {
      checkGuard(tool, guard);
    }
    this.db = db.with({ role: "recorder" });
    this.settings = {
      journals: new Journals(callsOf(this.db), agent, { ...labels, agent }, onError === "throw"),
      guards: this.guards,
      reserve: (reserve ?? reserveTokens) === undefined ? undefined : { money: exact(reserve), tokens: reserveTokens },
      price,
      masked: <T>(value: unknown) => mask(toJson(value)) as T,
    };
    observeReads(() => currentRerun.getStore() !== undefined);
  }

  /** Returns the paused sessions whose approval was decided or has expired, or whose tool call was reconciled. */
  ready(): Promise<string[]> {
    return this.newlyReady(new Map());
  }

  /**
   * Yields sessions as they become ready, polling every second until aborted. A session that stays ready is yielded
   * again every minute.
   */
  async *follow({ signal }: CallOptions = {}): AsyncGenerator<string, void, undefined> {
    const seen = new Map<string, number>();
    while (!signal?.aborted) {
      yield* await this.newlyReady(seen);
      await pause(POLL_MS, signal);
    }
  }

  /** Runs `task` in a session, so that the values it reads before a model call are recorded as that call's reads. */
  within<T>(sessionId: string, task: () => T): T {
    return namedSession.run(sessionId, task);
  }

  /** Returns what the conversation had read when it planned a tool call, and what the tool read; newest first. */
  async explain(sessionId: string, callId: string): Promise<Source[]> {
    const events = await runEvents(this.db, sessionId);
    const calls = events.filter(({ type }) => type === "tool_called");
    const call = calls.findLast(({ payload }) => payload.call_id === callId);
    if (call === undefined) {
      throw new NotFound(`session ${sessionId} has no tool call ${callId}`, "KEY_NOT_FOUND");
    }
    const plan = events.findLast(
      ({ type, payload, sequence }) =>
        type === "llm_response" && payload.parent === call.payload.parent && sequence < call.sequence,
    );
    const own = stepOf(call.payload.key);
    const tools = new Map(calls.map(({ payload }) => [stepOf(payload.key), String(payload.name)]));
    const sources = new Map<string, Source>();
    for (const { payload, sequence } of events.toReversed()) {
      const isCause = sequence < (plan ?? call).sequence || own === stepOf(payload.key) || own === payload.parent;
      for (const read of (isCause && payload.reads) || []) {
        const { namespace, agent, key, version } = read;
        const name = JSON.stringify([namespace, agent, key, version]);
        if (!sources.has(name)) {
          const value = (await entryOf(this.db, read))?.value;
          sources.set(name, { namespace, agent, key, version, value, sequence, tool: tools.get(stepOf(payload.key)) ?? "" });
        }
      }
    }
    return [...sources.values()];
  }

  /** Returns the ids of the sessions that read a version of a key, or any of its versions. */
  async affected(value: Pick<Source, "namespace" | "agent" | "key"> & { version?: number | undefined }): Promise<string[]> {
    const { namespace, agent, key } = value;
    const db = this.db.with({ namespace });
    const sessions = new Set<string>();
    for await (const { version } of value.version ? [{ version: value.version }] : db.versions(agent, key)) {
      for (const reader of (await db.explain({ agent, key, version }, { later: true })).later) {
        // The commit may have written other keys too.
        const isOfKey = (reader.namespace || namespace) === namespace && reader.agent === agent && reader.key === key;
        if (isOfKey && reader.labels?.session !== undefined) {
          sessions.add(reader.labels.session);
        }
      }
    }
    return [...sessions].sort();
  }

  /** Stores the events that were buffered during an outage, or throws. Call it before the process exits. */
  flush(): Promise<void> {
    return this.settings.journals.flush();
  }

  /** For bindings: throws `GuardError` if a guard names none of the tools that the binding can intercept. */
  requireTools(names: readonly string[], remedy = ""): void {
    const missing = [...this.guards.keys()].filter((name) => !names.includes(name));
    if (missing.length > 0) {
      const tools = `the tools are: ${names.join(", ") || "none"}${remedy && `. ${remedy}`}`;
      throw new GuardError(`the guard for ${missing.join(", ")} matches no tool that runs in this process; ${tools}`);
    }
  }

  /** For bindings: starts a model call. */
  modelCall(sessionId: string, request: ModelRequest): ModelCall {
    return new ModelCall(this.settings, sessionId, request);
  }

  /** For bindings: starts a tool call. */
  toolCall(sessionId: string, request: ToolRequest): ToolCall {
    return new ToolCall(this.settings, sessionId, request);
  }

  /** Returns the sessions with a ready pause that is not in `seen`, and updates `seen`. */
  private async newlyReady(seen: Map<string, number>): Promise<string[]> {
    const ready = new Map<string, string>();
    let after: string | undefined;
    do {
      const page = await this.db.query<PausePage>("events.list_pauses", { agent: this.agent, ready: true, after });
      for (const { session_id: session, ref } of page.pauses) {
        ready.set(JSON.stringify([session, ref]), session);
      }
      after = page.next ?? undefined;
    } while (after !== undefined);
    const now = performance.now();
    for (const [name, since] of seen) {
      if (!ready.has(name) || now - since > REPEAT_MS) {
        seen.delete(name);
      }
    }
    const unseen = [...ready].filter(([name]) => !seen.has(name));
    for (const [name] of unseen) {
      seen.set(name, now);
    }
    return [...new Set(unseen.map(([, session]) => session))].sort();
  }
}
