// A server on loopback for OpenAI's chat completions, which follows a script and counts the calls that it bills.
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/** The prompt of the calls outside the main loop. They get `NOTE`, and consume no step of the script. */
export const [ASIDE, NOTE] = ["Take a note.", "noted"];
/** The list price in USD of one call with the default model and usage. */
export const [MODEL, PRICE] = ["gpt-4o", 0.035];

function completion({ calls, text: content = "done", finish, usage: more, head: given }, number) {
  const planned = calls?.map(([name, args = {}], index) => {
    const call = { name, arguments: typeof args === "string" ? args : JSON.stringify({ pin: "1", ...args }) };
    return { index, id: `call_${number}_${index}`, type: "function", function: call };
  });
  const head = { id: `chat_${number}`, created: 1, model: MODEL, ...given };
  const counts = { prompt_tokens: 10_000, completion_tokens: 1000, ...more };
  const usage = { total_tokens: counts.prompt_tokens + counts.completion_tokens, ...counts };
  const end = { index: 0, finish_reason: finish ?? (calls ? "tool_calls" : "stop") };
  const message = { role: "assistant", content: calls ? null : content, tool_calls: planned };
  const deltas = planned?.map((call) => ({ tool_calls: [call] })) ?? [
    { content: content.slice(0, 2) },
    { content: content.slice(2) },
  ];
  const chunks = [
    ...deltas.map((delta) => ({ choices: [{ index: 0, delta: { role: "assistant", ...delta } }] })),
    { choices: [{ ...end, delta: {} }] },
    { choices: [], usage },
  ];
  return [{ ...head, choices: [{ ...end, message }], usage }, chunks.map((chunk) => ({ ...head, ...chunk }))];
}

/**
 * Starts a server. A step has `calls`, a `text` or an HTTP `status`. With `drop` the connection is reset, with `cut` a
 * stream ends after one chunk, and with `abort` the returned `signal` is aborted in place of a response.
 */
export async function modelServer(script) {
  const [requests, stop, steps] = [[], new AbortController(), [...script]];
  let billed = 0;
  const server = createServer(async (request, response) => {
    const body = JSON.parse(await text(request));
    const step = JSON.stringify(body.messages[0]).includes(ASIDE) ? { text: NOTE } : (steps.shift() ?? {});
    const [whole, chunks] = completion(step, requests.push(body));
    if (step.abort || step.drop) {
      return step.abort ? stop.abort() : request.socket.destroy();
    }
    if (step.status) {
      response.writeHead(step.status, { "content-type": "application/json", "retry-after-ms": "1" });
      return response.end(JSON.stringify({ error: { message: "no capacity" } }));
    }
    const isCut = step.cut && body.stream;
    const lines = (isCut ? chunks.slice(0, 1) : chunks).map((chunk) => `data: ${JSON.stringify(chunk)}\n\n`);
    billed += Number(!isCut);
    response.writeHead(200, { "content-type": body.stream ? "text/event-stream" : "application/json" });
    return response.end(body.stream ? lines.join("") : JSON.stringify(whole));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  return { url, requests, signal: stop.signal, billed: () => billed, close: () => server.close().closeAllConnections() };
}
