/** A provider on loopback with scripted faults. Its model calls `pay` once, and then answers. */

import { EventEmitter } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import type { Wire } from "../src/runs/wrapped/api.js";

export const BILL = { invoice: "A-1", amount: 900 };
export const ANSWER = "Paid 900 €.";

/** An HTTP status or a fault. `hang` sends nothing, and `stall`, `drop`, `short` and `error` follow the first piece. */
export type Step = number | "ok" | "gzip" | "truncated" | "html" | "reset" | "hang" | "stall" | "drop" | "short" | "error";

type Script = (isAnswer: boolean, isTruncated: boolean) => [whole: Wire, events: Wire[]];

const ARGUMENTS = JSON.stringify(BILL);
const halves = (whole: string): string[] => [whole.slice(0, 5), whole.slice(5)];

const chat: Script = (isAnswer, isTruncated) => {
  const [head, usage] = [
    { id: "c", created: 1, model: "m" },
    { prompt_tokens: 100, completion_tokens: 20 },
  ];
  const call = (args: string) => ({ id: "call_1", type: "function", function: { name: "pay", arguments: args } });
  const end = { index: 0, finish_reason: isTruncated ? "length" : isAnswer ? "stop" : "tool_calls" };
  const message = { role: "assistant", ...(isAnswer ? { content: ANSWER } : { content: null, tool_calls: [call(ARGUMENTS)] }) };
  const deltas = isAnswer
    ? halves(ANSWER).map((content) => ({ content }))
    : [call(""), ...halves(ARGUMENTS).map((one) => ({ function: { arguments: one } }))].map((one) => ({
        tool_calls: [{ index: 0, ...one }],
      }));
  const choices = [...[{ role: "assistant" }, ...deltas].map((delta) => ({ index: 0, delta })), { ...end, delta: {} }];
  const chunks = [...choices.map((one) => ({ choices: [one] })), { choices: [], usage }];
  return [
    { ...head, object: "chat.completion", choices: [{ ...end, message }], usage },
    chunks.map((one) => ({ ...head, object: "chat.completion.chunk", ...one })),
  ];
};

const responses: Script = (isAnswer, isTruncated) => {
  const [status, part] = [isTruncated ? "incomplete" : "completed", { type: "output_text", text: ANSWER, annotations: [] }];
  const item = isAnswer
    ? { id: "i2", status, type: "message", role: "assistant", content: [part] }
    : { id: "i1", status, type: "function_call", call_id: "call_1", name: "pay", arguments: ARGUMENTS };
  const usage = { input_tokens: 100, output_tokens: 20 };
  const response = { id: `r-${item.id}`, object: "response", model: "m", status, error: null, output: [item], usage };
  const deltas = isAnswer
    ? [
        { type: "content_part.added", part: { ...part, text: "" } },
        ...halves(ANSWER).map((delta) => ({ type: "output_text.delta", delta })),
      ]
    : halves(ARGUMENTS).map((delta) => ({ type: "function_call_arguments.delta", delta }));
  const events = [
    { type: "created", response: { ...response, status: "in_progress", output: [], usage: null } },
    { type: "output_item.added", output_index: 0, item: { ...item, ...(isAnswer ? { content: [] } : { arguments: "" }) } },
    ...deltas.map((one) => ({ ...one, item_id: item.id, output_index: 0, content_index: 0 })),
    { type: "output_item.done", output_index: 0, item },
    { type: status, response },
  ];
  return [response, events.map((one, at) => ({ ...one, type: `response.${one.type}`, sequence_number: at }))];
};

const messages: Script = (isAnswer, isTruncated) => {
  const block = isAnswer ? { type: "text", text: ANSWER } : { type: "tool_use", id: "call_1", name: "pay", input: BILL };
  const stop = { stop_reason: isTruncated ? "max_tokens" : isAnswer ? "end_turn" : "tool_use" };
  const head = { id: "m", type: "message", role: "assistant", model: "m" };
  const deltas = isAnswer
    ? halves(ANSWER).map((one) => ({ type: "text_delta", text: one }))
    : halves(ARGUMENTS).map((one) => ({ type: "input_json_delta", partial_json: one }));
  const events = [
    { type: "message_start", message: { ...head, content: [], usage: { input_tokens: 100, output_tokens: 1 } } },
    { type: "content_block_start", index: 0, content_block: { ...block, ...(isAnswer ? { text: "" } : { input: {} }) } },
    ...deltas.map((delta) => ({ type: "content_block_delta", index: 0, delta })),
    { type: "content_block_stop", index: 0 },
    { type: "message_delta", delta: stop, usage: { output_tokens: 20 } },
    { type: "message_stop" },
  ];
  return [{ ...head, ...stop, content: [block], usage: { input_tokens: 100, output_tokens: 20 } }, events];
};

const SCRIPTS: Record<string, Script> = { completions: chat, responses, compact: responses, messages };

/** Emits `waiting` with the response when it hangs or stalls. */
export class Provider extends EventEmitter {
  readonly requests: object[] = [];
  /** Each request takes one. */
  steps: Step[] = [];
  /** Replaces the scripts of all APIs. */
  script: Script | undefined;

  readonly answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const [{ method, url = "", headers }, body] = [request, await text(request)];
    this.requests.push({ method, url, headers, body });
    const [step = "ok", script] = [this.steps.shift(), this.script ?? SCRIPTS[url.replace(/^.*\/|\?.*$/g, "")]];
    if (typeof step === "number" || script === undefined) {
      return this.send(response, step, "application/json", ['{"error": {"message": "no"}}']);
    }
    const [whole, events] = script(body.includes("call_1"), step === "truncated");
    if (!JSON.parse(body).stream) {
      return this.send(response, step, "application/json", halves(step === "html" ? "<html>" : JSON.stringify(whole)));
    }
    const sent = step === "error" ? [...events.slice(0, 1), { type: "error", error: { message: "no" } }] : events;
    const lines = sent.map((one) => `${one.type ? `event: ${one.type}\n` : ""}data: ${JSON.stringify(one)}\n\n`);
    this.send(response, step, "text/event-stream", [...lines, whole.choices ? "data: [DONE]\n\n" : ""]);
  };

  private send(response: ServerResponse, step: Step, type: string, pieces: string[]): void {
    const headers = { "content-type": type, "retry-after-ms": "1", "x-request-id": "q", "request-id": "q" };
    response.writeHead(typeof step === "number" ? step : 200, {
      ...headers,
      ...(step === "gzip" && { "content-encoding": step }),
    });
    if (step === "reset") {
      response.destroy();
    } else if (step === "hang") {
      this.emit("waiting", response);
    } else if (step === "stall" || step === "drop") {
      response.write(pieces[0], () => (step === "drop" ? response.destroy() : this.emit("waiting", response)));
    } else {
      response.end(step === "gzip" ? gzipSync(pieces.join("")) : step === "short" ? pieces[0] : pieces.join(""));
    }
  }
}
