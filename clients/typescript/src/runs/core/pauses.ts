/** The pauses of a run that its worker has not moved past. */

import { type Lane, trackName } from "../events/events.js";
import type { Pause } from "../guards/guard.js";

interface OpenPause {
  readonly pause: Pause;
  /** The call's own branch and those of the calls that enclose it. */
  readonly tracks: readonly string[];
  readonly enclosing: readonly string[];
}

/** A pause stays open until its step is entered again, or its branch or an enclosing one makes a model request. */
export class OpenPauses {
  private readonly open = new Map<string, OpenPause>();

  get all(): Pause[] {
    return [...new Set([...this.open.values()].map(({ pause }) => pause))];
  }

  add(step: string, lane: Lane, enclosing: readonly { key: string; lane: Lane }[], pause: Pause): void {
    const tracks = [lane, ...enclosing.map((tool) => tool.lane)].map(trackName);
    this.open.set(step, { pause, tracks, enclosing: enclosing.map(({ key }) => key) });
  }

  /** Returns a pause of a call inside a tool call. */
  inside(step: string): Pause | undefined {
    return [...this.open.values()].find(({ enclosing }) => enclosing.includes(step))?.pause;
  }

  onStep(step: string): void {
    this.close((key, { enclosing }) => key === step || enclosing.includes(step));
  }

  onRequest(lane: Lane): void {
    this.close((_key, { tracks }) => tracks.includes(trackName(lane)));
  }

  private close(isOver: (step: string, pause: OpenPause) => boolean): void {
    for (const [step, pause] of this.open) {
      if (isOver(step, pause)) {
        this.open.delete(step);
      }
    }
  }
}
