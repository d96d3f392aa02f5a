/** Streams a run to `useChat`, across its pauses and workers. */

import { type TextStreamPart, type ToolSet, toUIMessageStream, type UIMessageChunk } from "ai";
import type { Statehouse } from "statehouse-client";
import { type Recorder, RunLost, RunPaused } from "statehouse-client/runs";
import { ChatEvents } from "./chat-events.js";

/** The run that a chat shows as one assistant message. */
export interface ChatOptions<Tools extends ToolSet> {
  readonly session: string;
  readonly runId: string;
  /** The `fullStream` of the call that has this `runId`. Without it, the message is rebuilt from the recording. */
  readonly stream?: ReadableStream<TextStreamPart<Tools>> | undefined;
  /** Returns the text that the user sees for an error. By default, it has no details. */
  readonly onError?: ((error: unknown) => string) | undefined;
}

/** The source of a UI message stream: relays the live attempt, and then follows the recording if the run is not over. */
export class ChatSource<Tools extends ToolSet> {
  private readonly events = new ChatEvents();
  private readonly disconnected = new AbortController();
  private finish: UIMessageChunk = { type: "finish" };
  private mustFollow = false;
  /** Whether the application's own approval needs the stream to end, so that the user can answer it. */
  private asksUser = false;
  private interruption: unknown;

  constructor(
    private readonly recorder: Recorder,
    private readonly db: Statehouse,
    private readonly options: ChatOptions<Tools>,
  ) {}

  /** Reads the live attempt to its end even after a disconnection, so that the chat can reconnect to its run. */
  async start(controller: ReadableStreamDefaultController<UIMessageChunk>): Promise<void> {
    const { signal } = this.disconnected;
    for await (const chunk of this.chunks()) {
      if (!signal.aborted) {
        controller.enqueue(chunk);
      }
    }
    if (!signal.aborted) {
      controller.close();
    }
  }

  cancel(): void {
    this.disconnected.abort();
  }

  private async *chunks(): AsyncGenerator<UIMessageChunk> {
    const { runId, stream, onError } = this.options;
    yield { type: "start", messageId: `${runId}-answer` };
    try {
      if (stream !== undefined) {
        yield* this.relay(stream);
      }
      if (stream === undefined || (this.mustFollow && !this.asksUser)) {
        yield* this.follow();
      }
      yield this.finish;
    } catch (error) {
      if (!this.disconnected.signal.aborted) {
        yield { type: "error", errorText: onError?.(error) ?? "An error occurred." };
      }
    }
  }

  private async *relay(live: ReadableStream<TextStreamPart<Tools>>): AsyncGenerator<UIMessageChunk> {
    const { onError } = this.options;
    const stream = live.pipeThrough(
      new TransformStream<TextStreamPart<Tools>, TextStreamPart<Tools>>({
        transform: async (part, controller) => {
          if (await this.isInterruption(part)) {
            this.mustFollow = true;
          } else {
            controller.enqueue(part);
          }
        },
      }),
    );
    for await (const chunk of toUIMessageStream({ stream, sendStart: false, ...(onError && { onError }) })) {
      this.events.noteShown(chunk);
      if (chunk.type !== "finish") {
        yield chunk;
      } else if (!this.mustFollow) {
        this.finish = chunk;
      }
    }
  }

  /** Returns whether a part only reports that Statehouse has paused or ended this attempt. */
  private async isInterruption(part: TextStreamPart<Tools>): Promise<boolean> {
    if (part.type === "tool-approval-request" && !part.isAutomatic) {
      const isStored = await this.hasStoredApproval(part.toolCall.toolCallId);
      this.asksUser ||= !isStored;
      return isStored;
    }
    const error = part.type === "error" || part.type === "tool-error" ? part.error : undefined;
    if (error instanceof RunPaused || error instanceof RunLost) {
      this.interruption = error;
      return true;
    }
    return false;
  }

  private async hasStoredApproval(callId: string): Promise<boolean> {
    for await (const { payload } of this.db.sessions.events(this.options.session, { types: ["approval_requested"] })) {
      if (Object(payload).call_id === callId) {
        return true;
      }
    }
    return false;
  }

  private async *follow(): AsyncGenerator<UIMessageChunk> {
    const { session, runId } = this.options;
    const { signal } = this.disconnected;
    // A message that was refused has no run, and `follow` would wait for one.
    if (!(await this.recorder.runs(session, { signal })).some(({ id }) => id === runId)) {
      throw this.interruption ?? new Error(`session ${session} has no run ${runId}; pass the same runId to the agent`);
    }
    for await (const { run, events, done } of this.recorder.follow(session, runId, { signal })) {
      yield* events.flatMap((event) => this.events.chunksOf(event));
      yield this.events.statusOf(run);
      if (done && run.status === "failed") {
        throw new Error(run.error);
      }
    }
  }
}
