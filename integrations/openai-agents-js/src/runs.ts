/** Tracks which version of a session each run has seen, for the single-writer check. */

import { getCurrentSpan, type RunContext } from "@openai/agents";

/** One run's view of one session. */
export interface View {
  /** The latest version of the span that the run has read or written. */
  seen: number;
  /** The first version that it read since its last write. Its model knows no later items. */
  known: number | undefined;
  /** The number after the last item of its first read. Of the later items, its model knows only those that it has `added`. */
  horizon: number | undefined;
  added: number[];
  /** Whether a tool, hook or guardrail of another run started it. */
  readonly isNested: boolean;
}

/** The spans in which the SDK calls the application's code. It opens them even if tracing is disabled. */
const CALLBACK_SPANS = new Set(["function", "guardrail", "agent", "handoff"]);

/** By `usage` object, which a run shares with its agent tools, and then by session. */
const families = new WeakMap<object, Map<string, Set<View>>>();

/** The reads in flight, each with the versions that runs with the same `usage` have written since it began. */
const reads = new Set<{ readonly usage: object; readonly session: string; readonly written: Set<number> }>();

/** The last queued write of each session that has writes in flight. */
const queues = new Map<string, Promise<unknown>>();

/** The runs that use one session object. */
export class Runs {
  private readonly views = new WeakMap<RunContext, View>();
  private all: WeakRef<View>[] = [];

  /** `session` identifies the stored session. */
  constructor(private readonly session: string) {}

  /** Returns the view of a run, if it has read the session. */
  get(run: RunContext | undefined): View | undefined {
    return run && this.views.get(run);
  }

  /** Awaits a run's read and records its version. Credits the writes that parallel agent tools made meanwhile. */
  async recordRead<T extends { readonly version: number }>(run: RunContext, response: Promise<T>): Promise<T> {
    const read = { usage: run.usage, session: this.session, written: new Set<number>() };
    reads.add(read);
    try {
      const entry = await response;
      let { version } = entry;
      while (read.written.has(version + 1)) {
        version++;
      }
      const view = this.views.get(run) ?? this.register(run);
      view.seen = Math.max(view.seen, version);
      view.known ??= version;
      return entry;
    } finally {
      reads.delete(read);
    }
  }

  /**
   * Credits the write that made `version` to every run that caused it.
   *
   * A run causes its own writes, those of its agent tools, and those that its tools, hooks and guardrails make through the same
   * session object. Which run such a callback belongs to is unknown, so all runs on the object are credited.
   *
   * `before` and `after` are the numbers of the next item.
   */
  recordWrite(run: RunContext | undefined, version: number, before: number, after: number): void {
    const own = this.get(run);
    const isFromCallback = run === undefined ? isInCallback() : own?.isNested === true;
    for (const view of [...(run ? this.family(run) : []), ...(isFromCallback ? this.live() : [])]) {
      // The numbers of removed items are used again.
      view.horizon &&= Math.min(view.horizon, after);
      view.added = view.added.filter((number) => number < after);
      // Otherwise another writer came in between, and the run must stay behind.
      if (view.seen === version - 1) {
        view.seen = version;
        view.known = view === own ? undefined : view.known === version - 1 ? version : view.known;
      }
    }
    for (let number = before; own !== undefined && number < after; number++) {
      own.added.push(number);
    }
    for (const read of reads) {
      if (read.usage === run?.usage && read.session === this.session) {
        read.written.add(version);
      }
    }
  }

  /** Runs this process's writes to the session one at a time, so that each is recorded before the next one is checked. */
  async exclusively<T>(write: () => Promise<T>): Promise<T> {
    const result = (queues.get(this.session) ?? Promise.resolve()).then(write);
    const settled = result.catch(() => undefined);
    queues.set(this.session, settled);
    try {
      return await result;
    } finally {
      if (queues.get(this.session) === settled) {
        queues.delete(this.session);
      }
    }
  }

  private register(run: RunContext): View {
    const view: View = { seen: 0, known: undefined, horizon: undefined, added: [], isNested: isInCallback() };
    this.views.set(run, view);
    this.family(run).add(view);
    this.all = [...this.live(), view].map((one) => new WeakRef(one));
    return view;
  }

  private family({ usage }: RunContext): Set<View> {
    const sessions = families.get(usage) ?? new Map<string, Set<View>>();
    const views = sessions.get(this.session) ?? new Set();
    families.set(usage, sessions.set(this.session, views));
    return views;
  }

  /** Returns the views of the runs that are still reachable. */
  private live(): View[] {
    return this.all.flatMap((reference) => reference.deref() ?? []);
  }
}

function isInCallback(): boolean {
  return CALLBACK_SPANS.has(getCurrentSpan()?.spanData.type);
}
