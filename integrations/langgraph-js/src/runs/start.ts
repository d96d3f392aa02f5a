/** Decides whether an outermost invocation acquires its run before the graph starts, and with which input it starts. */

import type { RunnableConfig } from "@langchain/core/runnables";
import { type BaseCheckpointSaver, isCommand, type StateSnapshot } from "@langchain/langgraph";
import {
  type AcquiredRun,
  type BaseRecorder,
  cannotRestore,
  type Declaration,
  orPlaceholder,
  type Question,
  RunLost,
  type RunScope,
  RunSuperseded,
} from "statehouse-client/internal";
import { Fence, TAKE_OVER } from "../saver/fence.js";
import { decode, encode, requestOf } from "./conversion.js";
import { AFTER, INPUT, isAgentGraph, messagesIn, settingsOf } from "./declaration.js";
import type { Graph } from "./graphs.js";
import { repliesOf, withoutAnswersToPauses } from "./interrupts.js";
import { lacksQueuedInput, withCurrentState } from "./queued.js";
import { markingInput, PendingWrites, readOnlyAt, withoutUsedAnswer } from "./saver-views.js";
import { endOfTurn, storedTurn } from "./stored-turn.js";

/** The parts of an invocation. */
export interface Invoked {
  readonly graph: Graph;
  readonly input: unknown;
  readonly config: RunnableConfig;
  readonly session: string;
  readonly scope: RunScope;
  readonly declared: Declaration;
  readonly recorders: readonly BaseRecorder[];
  readonly isAttached: boolean;
}

/** The graph's input, or the final state of a run that the thread has moved past. */
export type Start = { readonly input: unknown } | { readonly values: object };

/** Owns the run before the graph loads a checkpoint to continue, or stores a message that may be refused or repeated. */
export class Starter {
  acquired: AcquiredRun | undefined;
  /** Set if the invocation is known to be a recorded run before it starts. */
  fence: Fence | undefined;
  /** The `configurable` values with which the run began, and which the caller has not passed again. */
  restored: Readonly<Record<string, unknown>> = {};
  readonly writes = new PendingWrites();
  protected readonly isContinuation: boolean;
  protected readonly runId: string | undefined;
  private owner: BaseRecorder | undefined;
  /** The last checkpoint of a run that has nothing left to do. */
  private endedAt: string | undefined;

  constructor(readonly invoked: Invoked) {
    this.isContinuation = invoked.scope.options.isContinuation === true;
    this.runId = invoked.scope.options.runId;
  }

  /** Without a recorder, the run begins at its first step, if any. */
  async start(recorder: BaseRecorder | undefined): Promise<Start> {
    const { graph, input, session, recorders } = this.invoked;
    this.fence = recorder || recorders.length > 0 ? fenceOf(session) : undefined;
    if (recorder === undefined) {
      return { input };
    }
    await this.declare(recorder);
    const acquired = await this.acquire(recorder);
    const hasBrokenOff = acquired?.previous === "abandoned" || acquired?.previous === "failed";
    // An earlier successor may have failed before it took the thread over.
    const mayHaveRival = hasBrokenOff || acquired?.run.crashes || acquired?.followsCutOff;
    if (this.fence !== undefined) {
      this.fence.confirm = acquired?.confirm;
    }
    if (this.fence !== undefined && mayHaveRival && acquired?.previous !== "completed") {
      const saver: { [TAKE_OVER]?: (fence: Fence) => Promise<void> } = Object(graph.checkpointer);
      await saver[TAKE_OVER]?.(this.fence);
    }
    if (acquired === undefined || !graph.checkpointer) {
      return { input };
    }
    if (acquired.previous === undefined) {
      return {
        input: acquired.wasQueued
          ? await withCurrentState(graph, session, input, this.invoked.declared.settings?.[AFTER])
          : input,
      };
    }
    this.restore(acquired);
    if (acquired.answered !== undefined && (acquired.answered === "" || acquired.answered !== questionOf(await this.state()))) {
      return { input: null };
    }
    const { values = {} } = acquired.settings ?? {};
    if (!isCommand(input) && AFTER in values) {
      const own = input ?? (INPUT in values ? decode(values[INPUT]) : undefined);
      if (values[AFTER] === checkpointOf(await this.state()) || (await lacksQueuedInput(graph, recorder, acquired))) {
        return {
          input: input ?? (await withCurrentState(graph, session, own ?? cannotRestore(acquired.run, "input"), values[AFTER])),
        };
      }
    }
    return (this.isContinuation ? hasBrokenOff && !input : this.runId !== undefined)
      ? this.continueTurn(recorder, acquired)
      : { input };
  }

  /** Returns the input without its answers to pauses, which LangGraph would keep for the task's next interrupt. */
  async withOwnAnswers(input: unknown): Promise<unknown> {
    const mayAnswer = isCommand(input) && input.resume !== undefined && this.fence && this.invoked.graph.checkpointer;
    return mayAnswer ? withoutAnswersToPauses(input, await this.state()) : input;
  }

  /** Returns the checkpointer to use in place of the graph's, if any. */
  saverFor(input: unknown): BaseCheckpointSaver | undefined {
    const { graph, config, declared } = this.invoked;
    const saver = config.configurable?.__pregel_checkpointer ?? graph.checkpointer;
    if (typeof saver !== "object" || this.acquired === undefined) {
      return undefined;
    }
    if (input == null && this.endedAt !== undefined) {
      return readOnlyAt(saver, this.endedAt);
    }
    const isNew = input != null && !isCommand(input);
    const reading = isNew ? saver : withoutUsedAnswer(saver, this.acquired.previous === "paused");
    const isDeclared = isNew && AFTER in { ...declared.settings, ...this.acquired.settings?.values };
    const marking = isDeclared ? markingInput(reading, this.acquired.run.id) : reading;
    // An outbox sends the checkpoints before the claim.
    return this.fence?.outbox ? marking : this.writes.watch(marking);
  }

  /** Records the answers in the input with which the graph continues. */
  async noteReplies(input: unknown): Promise<void> {
    const { graph, scope, session } = this.invoked;
    if (graph.checkpointer && (isCommand(input) || (!input && this.acquired?.previous === "paused"))) {
      scope.dialog.replies = repliesOf(input, this.acquired && (await this.state()));
      await this.owner?.acquire(scope, session);
    }
  }

  /** Makes the application's own interrupts part of the run, which begins now if no step has preceded them. */
  async noteQuestions(questions: readonly Question[]): Promise<void> {
    const { scope } = this.invoked;
    scope.dialog.questions = questions;
    if (questions.length > 0) {
      const spoken = requestOf({}, this.messages() ?? [], [], {}).messages.filter(({ role }) => role !== "system");
      scope.dialog.input = spoken.slice(spoken.findLastIndex(({ role }) => role !== "user") + 1);
      await this.own();
    }
  }

  /** Owns the run, if the graph shows a recorder. */
  async own(): Promise<void> {
    const [recorder] = this.invoked.recorders;
    await (this.acquired ?? (recorder && this.acquire(recorder)));
  }

  state(): Promise<StateSnapshot> {
    const { graph, config, session } = this.invoked;
    return graph.getState({ configurable: { ...config.configurable, thread_id: session } });
  }

  private async declare({ onMessage }: BaseRecorder): Promise<void> {
    const { graph, input, declared, isAttached } = this.invoked;
    if (isCommand(input) && input.resume !== undefined && this.runId !== undefined && graph.checkpointer) {
      declared.answer = { value: input.resume, question: questionOf(await this.state()) };
    }
    if ((isAttached || onMessage !== "supersede") && !this.isContinuation) {
      const after = graph.checkpointer ? checkpointOf(await this.state()) : undefined;
      declared.settings = { ...declared.settings, [AFTER]: after, [INPUT]: storableInput(graph, input) };
    }
  }

  protected async acquire(recorder: BaseRecorder): Promise<AcquiredRun | undefined> {
    const { scope, session } = this.invoked;
    const messages = this.messages();
    this.owner = recorder;
    this.acquired = await recorder.acquire(scope, session, messages && requestOf({}, messages, [], {}));
    return this.acquired;
  }

  private restore({ run, settings }: AcquiredRun): void {
    const { graph, config, isAttached } = this.invoked;
    const given = settingsOf(config.configurable, graph.config);
    const lost = settings?.lost.find((name) => name !== INPUT && !(name in { ...graph.config?.configurable, ...given }));
    if (isAttached && lost !== undefined) {
      cannotRestore(run, `configurable.${lost}`);
    }
    this.restored = { ...settingsOf(settings?.values), ...given };
  }

  private async continueTurn(recorder: BaseRecorder, acquired: AcquiredRun): Promise<Start> {
    const { graph, input, config, session } = this.invoked;
    const turn = await storedTurn(graph, config, recorder, acquired, this.messages());
    this.endedAt = turn.kind === "earlier" ? undefined : await endOfTurn(graph, turn.state, acquired);
    // The checkpoint of an attached graph is known to have the input.
    const isMissing = turn.kind === "missing" && !(AFTER in (acquired.settings?.values ?? {}));
    if (this.isContinuation && !(this.runId !== undefined && turn.kind === "earlier")) {
      if (isMissing && turn.input === undefined) {
        const remedy = "send the run's input again, or return input from the option prepare of serve";
        throw new Error(`thread ${session} has no checkpoint of run ${acquired.run.id}; ${remedy}`);
      }
      return { input: isMissing ? { messages: turn.input } : input };
    }
    if (turn.kind === "earlier" && acquired.previous !== "completed" && !turn.isAnswered) {
      throw new RunSuperseded(acquired.run);
    }
    return turn.kind === "earlier" ? turn : { input: isMissing ? input : null };
  }

  private messages(): ReturnType<typeof messagesIn> | undefined {
    return this.isContinuation
      ? undefined
      : orPlaceholder(
          () => messagesIn(this.invoked.input),
          () => [],
        );
  }
}

/** Returns the input as JSON, or unchanged and so as lost, if JSON would not give it back. */
function storableInput(graph: Graph, input: unknown): unknown {
  const own = isAgentGraph(graph) ? { ...Object(input), messages: messagesIn(input) } : input;
  const { messages } = Object(own);
  return messages === undefined ? own : { ...Object(own), messages: encode(messages) };
}

/** Returns the id of a state's checkpoint, which is empty in a new thread. */
export function checkpointOf({ config, createdAt }: StateSnapshot): string {
  return createdAt === undefined ? "" : String(config.configurable?.checkpoint_id);
}

/** Identifies the open interrupts of a thread. */
function questionOf(state: StateSnapshot): string {
  const ids = state.tasks.flatMap(({ interrupts }) => interrupts.map(({ id }) => id));
  return ids.length > 0 ? [checkpointOf(state), ...ids].join(" ") : "";
}

function fenceOf(thread: string): Fence {
  const text = `another worker has taken over the run of thread '${thread}'`;
  return new Fence(thread, () => new RunLost(text, "FENCED", { reason: "run_lost" }));
}
