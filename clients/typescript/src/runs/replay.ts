/** Decides which recorded responses one attempt at a run reuses, and where it leaves the recorded path. */

import { digest } from "./digest.js";
import { branchName, callDigests, type Lane, laneName, type RunEvent, stepOf } from "./events.js";
import type { Log } from "./log.js";
import type { Message } from "./messages.js";

/** A model request, as it is compared with recorded ones. */
export interface Asked {
  readonly lane: Lane;
  /** The digest of the whole request. */
  readonly digest: string;
  readonly messages: readonly Message[];
  /** The digests of the messages. */
  readonly names: readonly string[];
}

/** The responses that an attempt may reuse and has used, by their event keys. */
export class Replay {
  private available: readonly string[] = [];
  /** The responses of a turn that version 0.2 recorded, which name no run. */
  private inherited: readonly string[] = [];
  private readonly replayed = new Set<string>();
  /** The responses that this attempt was given, or has run a tool of. */
  private readonly reached = new Set<string>();
  /** The responses that the model gave to this attempt. */
  private readonly fresh = new Set<string>();
  /** By branch and call digest, the response that planned the call. */
  private readonly plans = new Map<string, string>();
  /** Whether a response also matches its messages under another setup: a prompt may include the time. */
  private isLoose = false;

  /** Makes the responses available that are in the log when a run is acquired. */
  load(log: Log, run: string, how: { readonly isResuming: boolean; readonly isLoose: boolean }): void {
    const turns = [...log.openTurns.values(), ...(how.isResuming ? log.finishedTurns.values() : [])];
    this.inherited = turns.flatMap((turn) => [...turn]).filter((key) => log.events.get(key)?.payload.run === undefined);
    this.available = [...this.inherited, ...log.responsesOf(run)];
    this.isLoose = how.isLoose;
  }

  /** Returns the first unused response to a request. */
  match(log: Log, asked: Asked): RunEvent | undefined {
    const unused = this.eventsOf(log, this.available).filter(({ payload }) => {
      return !payload.masked && !this.replayed.has(payload.key) && !this.fresh.has(payload.key);
    });
    const identical = unused.filter(({ payload }) => payload.request === asked.digest);
    const isHere = (response: RunEvent): boolean => isInBranch(response, asked.lane);
    return (
      identical.find(isHere) ??
      identical[0] ??
      (this.isLoose ? unused.find((one) => isHere(one) && log.answers(one, asked.names)) : undefined)
    );
  }

  /** Notes that the agent has received a response. */
  give(lane: Lane, response: RunEvent, isRecorded: boolean): void {
    const { key } = response.payload;
    (isRecorded ? this.replayed : this.fresh).add(key);
    this.reached.add(key);
    for (const call of callDigests(response)) {
      this.plans.set(`${branchName(lane)}/${call}`, key);
    }
  }

  /** Returns the response that planned a call, if this attempt received it. */
  given(lane: Lane, call: string): string | undefined {
    return this.plans.get(`${branchName(lane)}/${call}`);
  }

  /** Returns the response that planned a call that is about to run. A checkpoint may hold a plan of an earlier attempt. */
  reach(log: Log, run: string, lane: Lane, call: string): string | undefined {
    const all = log.plansOf(call);
    const ofRun = all.filter(({ payload }) => payload.run === run);
    const recorded = ofRun.findLast((one) => isInBranch(one, lane)) ?? ofRun.at(-1) ?? all.at(-1);
    const plan = this.given(lane, call) ?? recorded?.payload.key;
    if (plan !== undefined) {
      this.reached.add(plan);
    }
    return plan;
  }

  /** Returns the responses of earlier attempts that a new response to this request replaces. */
  replacedBy(log: Log, run: string, asked: Asked): string[] {
    const ofBranch = (keys: readonly string[]): RunEvent[] =>
      this.eventsOf(log, keys).filter((one) => !this.fresh.has(one.payload.key) && isInBranch(one, asked.lane));
    const isReached = (one: RunEvent): boolean => this.reached.has(one.payload.key);
    const inherited = ofBranch(this.inherited);
    // A turn without a run is this run's only if the attempt repeats it.
    const isRepeated = inherited.some((one) => isReached(one) || log.answers(one, asked.names));
    const earlier = [...(isRepeated ? inherited : []), ...ofBranch(log.responsesOf(run))];
    const last = earlier.findLastIndex((one) => isReached(one) || isInRequest(log, one, asked));
    return earlier.slice(last + 1).map(({ payload }) => payload.key);
  }

  private eventsOf(log: Log, keys: readonly string[]): RunEvent[] {
    return keys.flatMap((key) => (log.isReplaced(key) ? [] : (log.events.get(key) ?? [])));
  }
}

/** Returns whether a request repeats an unfinished turn that version 0.2 recorded, and that no run has followed. */
export function repeatsTurnWithoutRun(log: Log, asked: Asked): boolean {
  const turn = [...(log.openTurns.get(laneName(asked.lane)) ?? [])].flatMap((key) => log.events.get(key) ?? []);
  return turn.some((response) => {
    const isRepeated = (): boolean =>
      response.payload.request === asked.digest || (log.isStarted(response) && log.answers(response, asked.names));
    return response.payload.run === undefined && !log.isFollowedByRun(response) && isRepeated();
  });
}

/** Version 0.2 recorded no branches. */
function isInBranch({ payload }: RunEvent, lane: Lane): boolean {
  return payload.run === undefined ? laneName(payload) === laneName(lane) : branchName(payload) === branchName(lane);
}

/** Call ids identify a response even if a new mask has changed its digest. Earlier turns may have used the same ids. */
function isInRequest(log: Log, { payload }: RunEvent, { messages, names }: Asked): boolean {
  const callIds = (message: Message | undefined): unknown[] =>
    message?.parts.flatMap((part) => (part.type === "tool_call" ? [part.id] : [])) ?? [];
  const turnStart = messages.findLastIndex(({ role }) => role === "user") + 1;
  const start = Math.min(turnStart, log.length(stepOf(payload.key)));
  const ids = new Set(callIds(payload.message));
  const hasCall = (message: Message): boolean => callIds(message).some((id) => ids.has(id));
  return names.includes(digest(payload.message), start) || messages.slice(start).some(hasCall);
}
