/** The runnable that `StatehouseMiddleware.model` returns. */

import type { BaseLanguageModelInput as Input } from "@langchain/core/language_models/base";
import { type AIMessage, AIMessageChunk } from "@langchain/core/messages";
import { type Runnable, type RunnableConfig, RunnableLambda } from "@langchain/core/runnables";
import { currentRun, isInsideRun } from "statehouse-client/runs";

type Model = Runnable<Input, AIMessageChunk>;
/** Records a call, and returns the response of `send` or a recorded one. */
type RecordCall = (input: Input, send: (completed: Input) => Promise<AIMessage>) => Promise<AIMessage>;

/** Uses a separate function for streams, since `invoke` must return a whole message from the provider's plain call. */
export class RecordedModel extends RunnableLambda<Input, AIMessage> {
  private readonly streaming: Runnable<Input, AIMessage>;

  constructor(model: Model, record: RecordCall) {
    super({ func: (input: Input, config: RunnableConfig) => record(input, (all) => model.invoke(all, config)) });
    // LangChain calls `next` on the iterable, so that must be the iterator itself.
    this.streaming = RunnableLambda.from((input: Input, config) => Object(chunksOf(model, record, input, config).values()));
  }

  override transform(inputs: AsyncGenerator<Input>, options: Partial<RunnableConfig> = {}): AsyncGenerator<AIMessage> {
    return this.streaming.transform(inputs, options);
  }
}

/**
 * Reads the provider's stream at its own pace, so that the call ends even if the consumer drops the chunks.
 *
 * A resumed run must follow an overtaken worker's response if that is recorded first. It therefore holds back the chunks from
 * the first tool call until its own response is recorded.
 */
function chunksOf(model: Model, record: RecordCall, input: Input, config: RunnableConfig): ReadableStream<AIMessage> {
  const held: AIMessageChunk[] = [];
  let whole: AIMessageChunk | undefined;
  return new ReadableStream({
    async start(consumer) {
      const response = await record(input, async (all) => {
        const isResumed = !isInsideRun() || currentRun().attempt > 1;
        for await (const chunk of await model.stream(all, config)) {
          whole = whole?.concat(chunk) ?? chunk;
          if (held.length > 0 || (isResumed && chunk.tool_call_chunks?.length !== 0)) {
            held.push(chunk);
          } else {
            consumer.enqueue(chunk);
          }
        }
        return whole ?? new AIMessageChunk("");
      });
      for (const chunk of response === whole ? held : [asChunk(response)]) {
        consumer.enqueue(chunk);
      }
      consumer.close();
    },
  });
}

/** `concat` keeps only the tool calls that are also given as chunks. */
function asChunk(message: AIMessage): AIMessageChunk {
  const calls = message.tool_calls?.map((call, index) => ({
    ...call,
    type: "tool_call_chunk",
    args: JSON.stringify(call.args),
    index,
  }));
  return new AIMessageChunk(Object({ ...message, tool_call_chunks: calls }));
}
