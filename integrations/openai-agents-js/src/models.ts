/** The models that a recorded agent uses in place of its own. */

import type { Model, ModelProvider, ModelRequest, ModelResponse, StreamEvent } from "@openai/agents";
import type { ModelCall, Recorder } from "statehouse-client/runs";
import { activeSession, outermostRun } from "./active.js";
import { argumentsOf, isObject, type NativeResponse, replyOf, requestOf, responseOf } from "./conversion.js";
import { callsIn } from "./history.js";
import { withPairedCalls } from "./pairing.js";

const originals = new WeakMap<Model, Model>();

/** Returns a provider that records the models that agents select by name. */
export function recordedProvider(provider: ModelProvider, recorder: Recorder): ModelProvider {
  return { getModel: async (name) => recordedModel(await provider.getModel(name), recorder, name) };
}

/** Returns a model that records its calls, and otherwise behaves like `model`. A recorded model is not wrapped twice. */
export function recordedModel(model: Model, recorder: Recorder, name?: string): Model {
  const inner = originals.get(model) ?? model;
  const calls = new Calls(inner, recorder, name);
  const proxy = new Proxy(inner, {
    get(target, member) {
      const owner = member === "getResponse" || member === "getStreamedResponse" ? calls : target;
      const value: unknown = Reflect.get(owner, member);
      // The SDK's models have private fields, which a proxy cannot reach.
      return typeof value === "function" && member !== "constructor" ? value.bind(owner) : value;
    },
  });
  originals.set(proxy, inner);
  return proxy;
}

class Calls {
  private readonly name: string;

  constructor(
    private readonly inner: Model,
    private readonly recorder: Recorder,
    name: string | undefined,
  ) {
    const own = [Reflect.get(inner, "_model"), Reflect.get(inner, "model")].find((one) => typeof one === "string");
    this.name = name || (own ?? inner.constructor.name);
  }

  async getResponse(request: ModelRequest): Promise<ModelResponse> {
    const answer = takeAnswer();
    if (answer !== undefined) {
      return responseOf(answer);
    }
    const describe = ({ output, responseId, usage, providerData }: ModelResponse) => ({
      ...replyOf({ output, id: responseId, agent: outermostRun()?.agent }, usage),
      model: modelIn(providerData),
    });
    const response = await this.call(request).run(() => this.inner.getResponse(withPairedCalls(request)), describe, responseOf);
    noteMalformed(response);
    return response;
  }

  async *getStreamedResponse(request: ModelRequest): AsyncIterable<StreamEvent> {
    const answer = takeAnswer();
    const call = this.call(request);
    const recorded = answer ?? (await call.begin());
    yield* recorded === undefined ? this.stream(call, request) : replayed(recorded);
  }

  private async *stream(call: ModelCall, request: ModelRequest): AsyncIterable<StreamEvent> {
    let failure: unknown = new Error("the stream ended without a completed response");
    let [model, isFinished] = [undefined as string | undefined, false];
    try {
      for await (const event of this.inner.getStreamedResponse(withPairedCalls(request))) {
        if (event.type !== "response_done" || isFinished) {
          model ??= event.type === "model" ? modelIn(event.event) : undefined;
          yield event;
          continue;
        }
        isFinished = true;
        const { output, id, usage, providerData } = event.response;
        const reply = replyOf({ output, id, agent: outermostRun()?.agent }, usage);
        const other = await call.finish({ ...reply, model: modelIn(providerData) ?? model });
        noteMalformed(event.response);
        yield other === undefined ? event : done(other);
      }
    } catch (error) {
      failure = error;
      throw error;
    } finally {
      if (!isFinished) {
        await call.fail(failure);
      }
    }
  }

  private call(request: ModelRequest): ModelCall {
    return this.recorder.modelCall(activeSession(), requestOf(this.name, request, outermostRun()?.agent));
  }
}

/** Streams a recorded response, with each of its texts as one delta. */
function* replayed(native: unknown): Iterable<StreamEvent> {
  yield { type: "response_started" };
  for (const item of responseOf(native).output) {
    for (const part of item.type === "message" && item.role === "assistant" ? item.content : []) {
      if (part.type === "output_text") {
        yield { type: "output_text_delta", delta: part.text };
      }
    }
  }
  yield done(native);
}

function done(native: unknown): StreamEvent {
  const { output, responseId = "" } = responseOf(native);
  const usage = { inputTokens: 0, outputTokens: 0, totalTokens: 0 };
  noteMalformed({ output });
  return { type: "response_done", response: { id: responseId, usage, output } } as StreamEvent;
}

/** The Chat Completions model keeps its name private, but the provider's response has it. */
function modelIn(data: unknown): string | undefined {
  return isObject(data) && typeof data.model === "string" ? data.model : undefined;
}

function takeAnswer(): NativeResponse | undefined {
  const run = outermostRun();
  const answer = run?.answer;
  if (run !== undefined) {
    run.answer = undefined;
  }
  return answer;
}

function noteMalformed({ output }: Pick<ModelResponse, "output">): void {
  const run = outermostRun();
  if (run !== undefined) {
    run.malformed = callsIn(output).flatMap((call) => (isObject(argumentsOf(call.arguments)) ? [] : call.name));
  }
}
