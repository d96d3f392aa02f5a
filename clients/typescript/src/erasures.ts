/** Erasure: removing data from all history, on all timelines, and from the members' disks. */

import { type CallOptions, type Calls, pause } from "./calls.js";
import { newId } from "./ids.js";
import type { Ask, ErasureReceipt, ErasureTarget as WireTarget } from "./wire.js";

/**
 * Data to erase, within one namespace.
 *
 * - `session` includes the session's tool results, approvals and pauses.
 * - `toolCall` is a call's result, key and holder. The hash of the key stays, so the tool does not run again.
 * - `pastOf` is all versions of a key except its current one on main.
 * - `index` is the entries of an index that were written in the same commits as the other targets. Each key of the
 *   index must belong to only one conversation.
 * - `label` is the budgets, spending, totals and lifted hold of `NAME=VALUE`, and needs `names`. `eraseLabel` adds its
 *   sessions.
 * - A `TextMatch` is that version and its commit's labels, or the whole key or agent if the text was found in its
 *   name. A match whose place is "protected" is rejected with a `RangeError`.
 */
export type ErasureTarget =
  | TextMatch
  | { readonly agent: string; readonly key: string }
  | { readonly agent: string; readonly prefix: string }
  | { readonly agent: string; readonly pastOf: string }
  | { readonly agent: string; readonly all: true }
  | { readonly session: string }
  | { readonly toolCall: string }
  | { readonly approval: string }
  | { readonly index: string }
  | { readonly label: string }
  | { readonly wholeNamespace: true };

/** A version in which `find` found a text. */
export interface TextMatch {
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  readonly commitTs: number;
  /** The number of the timeline on which the version was written; 0 is main. */
  readonly timelineId: number;
  /**
   * Where the text was found: "value" for the value, "name" for the key, "agent" for the agent id, "label" for the
   * commit's labels or trace id, "actor" for the commit's actor, or "protected" for data that erasure keeps, such as a
   * lease or a budget.
   */
  readonly place: string;
}

/** An estimate of what an erasure would remove. */
export interface ErasurePreview {
  readonly versions: number;
  readonly commits: number;
  /**
   * The number of affected commits made before feature level 11.
   *
   * Their hashes stay on disk, so someone with the disk can confirm a guess of an erased value.
   */
  readonly legacyCommits: number;
  readonly timelines: number;
  /** Up to 100 other commits that recorded a read of the data, and so may hold copies. */
  readonly readers: number[];
  /** False if counting stopped at its limit, so that the numbers are lower bounds. */
  readonly isComplete: boolean;
}

/** The state of one member's disk after an erasure. */
export interface ErasureDisk {
  readonly nodeId: string;
  readonly cleanAt: Date | undefined;
  /** Whether the member has left the cluster. */
  readonly isRemoved: boolean;
  readonly waitingFor: string;
}

/** The receipt of an erasure. It holds no agent or key names. */
export interface Erasure {
  readonly number: number;
  readonly namespace: string;
  readonly reason: string;
  readonly actor: string;
  readonly names: boolean;
  readonly requested: Date;
  /** The commit at which the erasure finished, after which no API returns the data; 0 while the erasure is running. */
  readonly finishedTs: number;
  readonly versions: number;
  /** The number of rewritten commits; 0 in a finished erasure means that nothing matched or was left. */
  readonly commits: number;
  /**
   * The number of affected commits made before feature level 11.
   *
   * Their hashes stay on disk, so someone with the disk can confirm a guess of an erased value.
   */
  readonly legacyCommits: number;
  /** The number of times that a part of a large value was kept because a value that is not erased shares it. */
  readonly sharedParts: number;
  readonly members: ErasureDisk[];
  /** Whether the erasure has finished and all members have removed the bytes from their disks. */
  readonly isClean: boolean;
  /**
   * The state of the erasure in the continuous backup. It does not affect `isClean`, and may be a minute old.
   *
   * - "none": the responding node has no archive.
   * - "pending": a restore would bring the data back.
   * - "recorded": every restore erases the data, but the archive still holds its bytes.
   * - "expired": the objects that held the data have expired.
   */
  readonly archive: "none" | "pending" | "recorded" | "expired";
}

/** Options for erasing. */
export interface EraseOptions extends CallOptions {
  /** Kept in the receipt and the audit log, so it must not identify the person whose data is erased. */
  reason: string;
  /** Also erases the names of the keys and agents. A key that is reused starts at version 1. */
  names?: boolean | undefined;
}

/** Options for forgetting a conversation. */
export interface ForgetOptions extends Omit<EraseOptions, "names"> {
  /**
   * The namespace in which the conversation's runs are recorded. In an adapter, it defaults to the namespace of the
   * client that the adapter was given or, without one, to the namespace that a new client would use.
   */
  runsNamespace?: string | undefined;
}

/** Options for erasing a label. */
export interface EraseLabelOptions extends Omit<EraseOptions, "names"> {
  /** For sessions that other users share: fail before erasing anything (the default), skip them, or erase them whole. */
  shared?: "refuse" | "keep" | "erase" | undefined;
  /** Receives the number of sessions erased so far, and the total. */
  progress?: ((erased: number, total: number) => void) | undefined;
  /** Gets each session's id while a repeated call would still find it. Erase other data under that id here. */
  beforeSession?: ((sessionId: string) => Promise<unknown>) | undefined;
}

/** Options for forgetting a user. */
export interface ForgetUserOptions extends ForgetOptions, Omit<EraseLabelOptions, "beforeSession"> {}

/** A session that has a label, or has a run with it. */
export interface LabeledSession {
  readonly id: string;
  /** The number of its runs that have the label, or inherit it from the session. */
  readonly runs: number;
  /** Whether the session or one of its runs has another value for the label, such as another user. */
  readonly isShared: boolean;
  /** Whether a live worker owns one of its runs. */
  readonly isRunning: boolean;
  /** Whether it was not erased because it is shared or its owner is unknown. */
  readonly isKept: boolean;
  /** Set if its conversation is stored and its labels are gone, so that it may or may not have the label. */
  readonly isOwnerUnknown?: true;
}

/** The sessions that have a label, and the receipts of their erasure. Unlike a receipt, it names the sessions. */
export interface LabelErasure {
  readonly sessions: LabeledSession[];
  /** Whether a hold on the label is set. It stays until it is lifted and the erasure is repeated. */
  readonly isHeld: boolean;
  /** The receipts for the sessions and the label, oldest first; empty in a preview. */
  readonly receipts: Erasure[];
}

/** Any other state counts as pending. */
const ARCHIVE_STATES: Partial<Record<ErasureReceipt["archive"], Erasure["archive"]>> = {
  ARCHIVE_UNSPECIFIED: "none",
  ARCHIVE_RECORDED: "recorded",
  ARCHIVE_EXPIRED: "expired",
};
const POLL_MS = 250;
const SESSIONS_PER_ERASURE = 25;
const CLEAN_TIMEOUT_MS = 600_000;
/** An agent id has at most 1,024 bytes, and that of a session has a prefix of 8. A longer id has no session. */
const SESSION_ID_BYTES_MAX = 1016;

/** Erases data and reads receipts. All calls need the operator role. */
export class Erasures {
  constructor(
    private readonly calls: Calls,
    /** The namespace in which data is erased. */
    readonly namespace = calls.options.namespace,
  ) {}

  /** Counts what an erasure would remove. */
  async preview(targets: readonly ErasureTarget[], o: CallOptions = {}): Promise<ErasurePreview> {
    const found = await this.calls.send(
      "ErasureService/PreviewErasure",
      { namespace: this.namespace, targets: targets.map(wire) },
      o,
    );
    return {
      versions: Number(found.versions),
      commits: Number(found.commits),
      legacyCommits: Number(found.legacyCommits),
      timelines: found.timelines,
      readers: found.readerTs.map(Number),
      isComplete: found.complete,
    };
  }

  /**
   * Erases values and labels, and resolves once no API returns them. This cannot be undone.
   *
   * The cluster's members remove the bytes from their disks later; see `waitClean`. After `OutcomeUnknown`, calling
   * again is safe.
   */
  async erase(targets: readonly ErasureTarget[], o: EraseOptions): Promise<Erasure> {
    return (await this.eraseInParts(targets, o)).at(-1) as Erasure;
  }

  /**
   * Forgets a conversation, and returns one receipt per namespace. Adapters call this with the keys that they use.
   *
   * Erases the targets, including their key and agent names. Also erases the event session that has the conversation's
   * id, with its tool results and approvals.
   */
  async forget(conversationId: string, targets: readonly ErasureTarget[], o: ForgetOptions): Promise<Erasure[]> {
    const hasSession = conversationId !== "" && new TextEncoder().encode(conversationId).length <= SESSION_ID_BYTES_MAX;
    const session = hasSession ? [{ session: conversationId }] : [];
    const withNames = { ...o, names: true };
    const receipts = [await this.erase([...targets, ...session], withNames)];
    const runs = new Erasures(this.calls, o.runsNamespace ?? this.namespace);
    if (hasSession && runs.namespace !== this.namespace && (await runs.preview(session, o)).commits > 0) {
      receipts.push(await runs.erase(session, withNames));
    }
    return receipts;
  }

  /** Returns the sessions that `eraseLabel` would erase for a label such as `user=u-42`. Changes nothing. */
  previewLabel(label: string, o: CallOptions = {}): Promise<LabelErasure> {
    return this.findLabel(label, "", o);
  }

  /**
   * Erases the sessions with a label such as `user=u-42`, and then its budgets, spending and totals.
   *
   * This cannot be undone. It is not atomic; repeat it after any failure. Throws `Refused` before erasing anything if a
   * session has a running run, or if `shared` refuses one that also has another value for the label or whose owner is unknown.
   *
   * An adapter's conversations stay, and can then be found only by the returned ids. Its `forgetUser` erases both.
   */
  async eraseLabel(label: string, o: EraseLabelOptions): Promise<LabelErasure> {
    const found = await this.findLabel(label, o.shared || "refuse", o);
    const sessions = found.sessions.filter((one) => !one.isKept).map((one) => ({ session: one.id }));
    const withNames = { ...o, names: true };
    for (let start = 0; start < sessions.length; start += SESSIONS_PER_ERASURE) {
      const batch = sessions.slice(start, start + SESSIONS_PER_ERASURE);
      for (const { session } of batch) {
        await o.beforeSession?.(session);
      }
      found.receipts.push(...(await this.eraseInParts(batch, withNames)));
      o.progress?.(start + batch.length, sessions.length);
    }
    found.receipts.push(...(await this.eraseInParts([{ label }], withNames)));
    return found;
  }

  /** Like `eraseLabel` for the label `user` in `runsNamespace`. Adapters pass `keysOf` to erase each conversation first. */
  forgetUser(user: string, o: ForgetUserOptions, keysOf?: (conversationId: string) => ErasureTarget[]): Promise<LabelErasure> {
    const beforeSession = keysOf && ((id: string) => this.erase(keysOf(id), { ...o, names: true }));
    return new Erasures(this.calls, o.runsNamespace ?? this.namespace).eraseLabel(`user=${user ?? ""}`, {
      ...o,
      beforeSession,
    });
  }

  /** Returns the receipt of an erasure. Throws `NotFound` if the namespace has no such erasure. */
  async get(number: number, o: CallOptions = {}): Promise<Erasure> {
    if (!(number >= 1)) {
      throw new RangeError(`number is ${number}; erasures are numbered from 1`);
    }
    const page = await this.calls.send("ErasureService/ListErasures", { namespace: this.namespace, number }, o);
    return receipt(page.receipts[0] as ErasureReceipt);
  }

  /** Returns the receipts of the namespace, oldest first. */
  async list(o: CallOptions = {}): Promise<Erasure[]> {
    const all: Erasure[] = [];
    let after = 0;
    do {
      const page = await this.calls.send("ErasureService/ListErasures", { namespace: this.namespace, after }, o);
      all.push(...page.receipts.map(receipt));
      after = Number(page.next);
    } while (after !== 0);
    return all;
  }

  /** Asks all members to clean their disks now, and returns the receipt once they have or after `waitMs` (10 minutes). */
  async waitClean(number: number, o: CallOptions & { waitMs?: number | undefined } = {}): Promise<Erasure> {
    const end = performance.now() + (o.waitMs ?? CLEAN_TIMEOUT_MS);
    let erasure = await this.get(number, o);
    while (!erasure.isClean && performance.now() < end) {
      await this.calls.send("ErasureService/CleanDisks", { namespace: this.namespace }, o);
      await pause(POLL_MS, o.signal);
      erasure = await this.get(number, o);
    }
    return erasure;
  }

  /**
   * Yields the key versions that contain a text, whether literally, JSON-escaped or Base64-encoded.
   *
   * The text is never logged.
   */
  async *find(text: string, o: CallOptions = {}): AsyncGenerator<TextMatch> {
    let position = { timelineId: 0, afterTs: 0 };
    for (;;) {
      const page = await this.calls.send("ErasureService/FindText", { namespace: this.namespace, text, ...position }, o);
      for (const { agentId, key, version, commitTs, timelineId, place } of page.matches) {
        yield { agent: agentId, key, version: Number(version), commitTs: Number(commitTs), timelineId, place };
      }
      if (page.done) {
        return;
      }
      position = { timelineId: page.timelineId, afterTs: Number(page.afterTs) };
    }
  }

  private async eraseInParts(targets: readonly ErasureTarget[], o: EraseOptions): Promise<Erasure[]> {
    const request = { namespace: this.namespace, targets: targets.map(wire), reason: o.reason, names: o.names };
    const receipts: Erasure[] = [];
    for (;;) {
      const id = newId();
      const started = await this.calls.send("ErasureService/Erase", { ...request, txnId: id }, o, { id });
      let erasure = receipt(started.receipt as ErasureReceipt);
      while (erasure.finishedTs === 0) {
        await pause(POLL_MS, o.signal);
        erasure = await this.get(erasure.number, o);
      }
      receipts.push(erasure);
      if (!started.more) {
        return receipts;
      }
    }
  }

  private async findLabel(label: string, shared: string, o: CallOptions): Promise<LabelErasure> {
    const sessions = new Map<string, LabeledSession>();
    const request = { namespace: this.namespace, label, shared, cursor: "" };
    for (;;) {
      const page = await this.calls.send("ErasureService/FindLabel", request, o);
      for (const one of page.sessions) {
        const session = { id: one.id, runs: one.runs, isShared: one.shared, isRunning: one.running, isKept: one.kept };
        sessions.set(one.id, one.ownerUnknown ? { ...session, isOwnerUnknown: true } : session);
      }
      if (page.cursor === "") {
        return { sessions: [...sessions.values()], isHeld: page.held, receipts: [] };
      }
      request.cursor = page.cursor;
    }
  }
}

/** A target of no known shape gets no kind, which the server refuses. */
function wire(target: ErasureTarget): Ask<WireTarget> {
  if ("agent" in target) {
    return { agentId: target.agent, ...withinAgent(target) };
  }
  if ("session" in target) {
    return { kind: "SESSION", name: target.session };
  }
  if ("toolCall" in target) {
    return { kind: "TOOL_CALL", name: target.toolCall };
  }
  if ("approval" in target) {
    return { kind: "APPROVAL", name: target.approval };
  }
  if ("label" in target) {
    return { kind: "LABEL", name: target.label };
  }
  if ("index" in target) {
    return { kind: "INDEX", agentId: target.index };
  }
  return target.wholeNamespace === true ? { kind: "NAMESPACE" } : {};
}

function withinAgent(target: Extract<ErasureTarget, { agent: string }>): Ask<WireTarget> {
  if ("place" in target && target.place === "protected") {
    throw new RangeError(`the text in ${target.agent} ${target.key} is protected and cannot be erased; skip this match`);
  }
  if ("place" in target && target.place === "agent") {
    return { kind: "AGENT" };
  }
  if ("place" in target && target.place !== "name") {
    const { key, version, commitTs, timelineId } = target;
    return { kind: "VERSION", name: key, version, commitTs, timelineId };
  }
  if ("key" in target) {
    return { kind: "KEY", name: target.key };
  }
  if ("prefix" in target) {
    return { kind: "PREFIX", name: target.prefix };
  }
  if ("pastOf" in target) {
    return { kind: "PAST", name: target.pastOf };
  }
  return target.all === true ? { kind: "AGENT" } : {};
}

function receipt(found: ErasureReceipt): Erasure {
  return {
    number: Number(found.number),
    namespace: found.namespace,
    reason: found.reason,
    actor: found.actor,
    names: found.names,
    requested: new Date(Number(found.requestedMs)),
    finishedTs: Number(found.finishedTs),
    versions: Number(found.versions),
    commits: Number(found.commits),
    legacyCommits: Number(found.legacyCommits),
    sharedParts: Number(found.sharedParts),
    members: found.members.map(({ nodeId, cleanMs, removed, waitingFor }) => ({
      nodeId,
      cleanAt: Number(cleanMs) === 0 ? undefined : new Date(Number(cleanMs)),
      isRemoved: removed,
      waitingFor,
    })),
    isClean: found.clean,
    archive: ARCHIVE_STATES[found.archive] ?? "pending",
  };
}
