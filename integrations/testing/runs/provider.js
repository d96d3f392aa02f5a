// A scripted server on loopback for OpenAI's chat completions and Anthropic's messages. It calls `lookup`, and then answers.
// Every call uses 1,000 input tokens, of which 400 are cached (and at Anthropic 100 are written), and 200 output tokens.
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

export const [GPT, CLAUDE] = ["gpt-5", "claude-sonnet-4-5"];
/** In USD, from the providers' list prices. */
export const COSTS = { [GPT]: 0.0028, [CLAUDE]: 0.004995 };
export const PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
export const [THOUGHT, ANSWER] = ["I need the price.", "It costs 41."];
const ARGUMENTS = '{"order":"A"}';

function completions(isAnswer) {
  const call = { index: 0, id: "call_1", type: "function", function: { name: "lookup", arguments: ARGUMENTS } };
  const message = { role: "assistant", ...(isAnswer ? { content: ANSWER } : { content: null, tool_calls: [call] }) };
  const usage = {
    prompt_tokens: 1000,
    completion_tokens: 200,
    total_tokens: 1200,
    prompt_tokens_details: { cached_tokens: 400 },
  };
  const head = { id: `chat_${isAnswer}`, created: 1, model: GPT };
  const end = { index: 0, finish_reason: isAnswer ? "stop" : "tool_calls" };
  const chunks = [{ choices: [{ index: 0, delta: message }] }, { choices: [{ ...end, delta: {} }] }, { choices: [], usage }];
  return [{ ...head, choices: [{ ...end, message }], usage }, chunks.map((chunk) => ({ ...head, ...chunk }))];
}

function messages(isAnswer) {
  const thinking = [
    { type: "thinking", thinking: THOUGHT, signature: "c2ln" },
    { thinking: "", signature: "" },
    { type: "thinking_delta", thinking: THOUGHT },
    { type: "signature_delta", signature: "c2ln" },
  ];
  const call = [
    { type: "tool_use", id: "call_1", name: "lookup", input: JSON.parse(ARGUMENTS) },
    { input: {} },
    { type: "input_json_delta", partial_json: ARGUMENTS },
  ];
  const blocks = isAnswer
    ? [[{ type: "text", text: ANSWER }, { text: "" }, { type: "text_delta", text: ANSWER }]]
    : [thinking, call];
  const usage = { input_tokens: 500, cache_read_input_tokens: 400, cache_creation_input_tokens: 100, output_tokens: 200 };
  const head = { id: `msg_${isAnswer}`, type: "message", role: "assistant", model: CLAUDE };
  const end = { stop_reason: isAnswer ? "end_turn" : "tool_use", stop_sequence: null };
  const events = [
    { type: "message_start", message: { ...head, content: [], usage: { ...usage, output_tokens: 0 } } },
    ...blocks.flatMap(([block, empty, ...deltas], index) => [
      { type: "content_block_start", index, content_block: { ...block, ...empty } },
      ...deltas.map((delta) => ({ type: "content_block_delta", index, delta })),
      { type: "content_block_stop", index },
    ]),
    { type: "message_delta", delta: end, usage: { output_tokens: 200 } },
    { type: "message_stop" },
  ];
  return [{ ...head, ...end, content: blocks.map(([block]) => block), usage }, events];
}

/** Starts the server, and returns its `url`, the bodies of its `requests` and `close`. */
export async function provider() {
  const requests = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    requests.push(body);
    const [whole, events] = (request.url.includes("completions") ? completions : messages)(body.includes("call_1"));
    const { stream } = JSON.parse(body);
    const lines = events.map((one) => `${one.type ? `event: ${one.type}\n` : ""}data: ${JSON.stringify(one)}\n\n`);
    response.writeHead(200, { "content-type": stream ? "text/event-stream" : "application/json", connection: "close" });
    response.end(stream ? lines.join("") : JSON.stringify(whole));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { url: `http://127.0.0.1:${server.address().port}`, requests, close: () => server.close() };
}
