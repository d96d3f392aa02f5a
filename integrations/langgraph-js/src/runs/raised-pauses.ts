/**
 * The pauses that an invocation has thrown in its tasks.
 *
 * A node that catches one must still be interrupted. Otherwise LangGraph would store its result and go on, and no later
 * attempt could reach the paused call. For the same reason, the result waits until each guarded call that the node has not
 * awaited has started or ended.
 */

import type { GraphInterrupt } from "@langchain/langgraph";
import type { Pause } from "statehouse-client/internal";

/** A task is identified by its checkpoint namespace. */
export class RaisedPauses {
  private readonly raised: { readonly task: string; readonly pause: Pause; readonly interrupt: GraphInterrupt }[] = [];
  private readonly calls = new Map<Promise<void>, string>();

  constructor(private readonly open: () => readonly Pause[]) {}

  noteCall(task: string, decided: Promise<void>): void {
    this.calls.set(decided, task);
    void decided.then(() => this.calls.delete(decided));
  }

  /** Returns a task's calls that have neither started nor ended. */
  undecided(task: string): Promise<void>[] {
    return [...this.calls].filter(([, caller]) => caller === task).map(([decided]) => decided);
  }

  add(task: string, pause: Pause, interrupt: GraphInterrupt): void {
    this.raised.push({ task, pause, interrupt });
  }

  /** Returns the interrupt of an open pause in a task, or in a subgraph or a task that it has called. */
  within(task: string): GraphInterrupt | undefined {
    return this.raised.find((one) => encloses(task, one.task) && this.open().some(({ id }) => id === one.pause.id))?.interrupt;
  }
}

function encloses(outer: string, inner: string): boolean {
  const levels = inner.split("|");
  // Inside a subgraph with `checkpointer: true`, the enclosing levels lack their task ids.
  return outer !== "" && outer.split("|").every((level, index) => [level, level.split(":")[0]].includes(levels[index]));
}
