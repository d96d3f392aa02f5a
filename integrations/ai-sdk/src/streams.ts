/** Records a streamed response, and streams a recorded one. */

import type { ModelCall } from "statehouse-client/runs";
import { generatedOf, replyOf } from "./conversion.js";
import type { Invocation } from "./invocation.js";
import type { Content, Generated, StreamPart } from "./sdk.js";

type Block = Extract<Content, { type: "text" | "reasoning" }>;

/** Returns the stream that would have produced a response. */
export function replayed({ content, usage, finishReason, providerMetadata, response }: Generated): ReadableStream<StreamPart> {
  const parts = content.flatMap((part, index): StreamPart[] => {
    if (part.type !== "text" && part.type !== "reasoning") {
      return [part];
    }
    const { type, text, ...rest } = part;
    const id = String(index);
    return [
      { type: `${type}-start`, id },
      { type: `${type}-delta`, id, delta: text },
      { type: `${type}-end`, id, ...rest },
    ];
  });
  const finish: StreamPart = { type: "finish", usage, finishReason, ...(providerMetadata && { providerMetadata }) };
  return new ReadableStream({
    start(out) {
      for (const part of [{ type: "response-metadata", ...response } as const, ...parts, finish]) {
        out.enqueue(part);
      }
      out.close();
    },
  });
}

/**
 * Passes a stream through and records it when it finishes. Tool calls are held back until then, because a tool must not run
 * before its plan is stored.
 */
export function recorded(
  source: ReadableStream<StreamPart>,
  call: ModelCall,
  invocation: Invocation,
): ReadableStream<StreamPart> {
  const reader = source.getReader();
  const assembly = new Assembly();
  let isSettled = false;
  const fail = async (error: unknown): Promise<void> => {
    if (!isSettled) {
      isSettled = true;
      invocation.failure = { error };
      await call.fail(error);
    }
  };
  const forward = async (part: StreamPart): Promise<StreamPart[]> => {
    if (part.type === "error") {
      await fail(part.error);
    }
    if (part.type !== "finish" || isSettled) {
      return assembly.add(part) ? [part] : [];
    }
    isSettled = true;
    const own = assembly.finish(part);
    const other = await call.finish(replyOf(own));
    const response = other === undefined ? own : generatedOf(other);
    invocation.notePlan(response);
    return [...response.content.filter(isClientCall), part];
  };
  return new ReadableStream({
    async pull(out) {
      call.setStalled(false);
      let parts: StreamPart[] = [];
      while (parts.length === 0) {
        const next = await reader.read().catch(async (error: unknown) => {
          await fail(error);
          throw error;
        });
        if (next.done) {
          await fail(new Error("the stream ended before the response was complete"));
          return out.close();
        }
        parts = await forward(next.value);
      }
      call.setStalled(true);
      for (const part of parts) {
        out.enqueue(part);
      }
    },
    async cancel(reason) {
      await Promise.all([fail(reason ?? new Error("the stream was canceled")), reader.cancel(reason)]);
    },
  });
}

function isClientCall(part: Content | StreamPart): part is Extract<Content, { type: "tool-call" }> {
  return part.type === "tool-call" && !part.providerExecuted;
}

/** Collects the parts of a stream into a response. */
class Assembly {
  private readonly content: Content[] = [];
  private readonly blocks = new Map<string, Block>();
  private response: Generated["response"];

  /** Adds a part, and returns whether it may be passed on at once. */
  add(part: StreamPart): boolean {
    switch (part.type) {
      case "text-start":
      case "reasoning-start":
      case "text-delta":
      case "reasoning-delta":
      case "text-end":
      case "reasoning-end": {
        const block = this.block(part.type.startsWith("text") ? "text" : "reasoning", part.id, part.type.endsWith("start"));
        block.text += "delta" in part ? part.delta : "";
        Object.assign(block, part.providerMetadata && { providerMetadata: part.providerMetadata });
        break;
      }
      case "response-metadata":
        this.response = { ...this.response, ...part };
        break;
      case "tool-call":
      case "tool-result":
      case "tool-approval-request":
      case "file":
      case "reasoning-file":
      case "source":
      case "custom":
        this.content.push(part);
        break;
    }
    return !isClientCall(part);
  }

  finish({ type: _type, ...end }: Extract<StreamPart, { type: "finish" }>): Generated {
    return { ...end, content: this.content, response: this.response ?? {}, warnings: [] };
  }

  private block(type: Block["type"], id: string, isNew: boolean): Block {
    const known = this.blocks.get(`${type}/${id}`);
    if (known !== undefined && !isNew) {
      return known;
    }
    const block = { type, text: "" } as Block;
    this.blocks.set(`${type}/${id}`, block);
    this.content.push(block);
    return block;
  }
}
