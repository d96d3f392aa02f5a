/** Each way in which the SDKs can run the conversation of `Provider`. */

import { Anthropic } from "@anthropic-ai/sdk";
import { AzureOpenAI, OpenAI } from "openai";
import { ResponsesToolRunner } from "openai/helpers/responses-tool-runner";
import type { Wire } from "../src/runs/wrapped/api.js";
import type { BILL } from "./provider.js";

type Pay = (bill: typeof BILL) => Promise<string>;

const QUESTION = { role: "user", content: "Pay A-1." };
const SCHEMA = { type: "object", properties: { invoice: { type: "string" }, amount: { type: "number" } } };
const TOOL = { name: "pay", description: "Pays.", parameters: SCHEMA, strict: true };

export const APIS = ["chat", "responses", "messages"];
export const WAYS = APIS.flatMap((api) => {
  const ways = ["create", "stream", "parse", "withResponse", "asResponse", "withOptions", "runner", "streaming runner"];
  return [...ways, api === "chat" ? "azure" : "beta"].map((way) => [api, way] as const);
});

export function sdk(url: string, api: string, way = ""): OpenAI | Anthropic {
  const marked: typeof fetch = (to, init) => fetch(to, { ...init, headers: [...new Headers(init?.headers), ["x-own", "1"]] });
  const options = { apiKey: "none", baseURL: api === "messages" ? url : `${url}/v1`, fetch: marked };
  if (way === "azure") {
    return new AzureOpenAI({ ...options, apiVersion: "1" });
  }
  return api === "messages" ? new Anthropic(options) : new OpenAI(options);
}

export function resourceOf(client: Wire, api: string): Wire {
  return api === "chat" ? client.chat.completions : client[api];
}

export function requestOf(api: string, messages: object[] = [QUESTION]): Wire {
  if (api === "messages") {
    return { model: "m", messages, max_tokens: 300, tools: [{ name: "pay", input_schema: SCHEMA }] };
  }
  return api === "chat"
    ? { model: "m", messages, tools: [{ type: "function", function: TOOL }] }
    : { model: "m", input: messages, tools: [{ type: "function", ...TOOL }] };
}

/** Runs the loop, and returns the answer. `seen` gets all that the SDK returns. */
export async function converse(client: Wire, api: string, way: string, pay: Pay, seen: unknown[] = []): Promise<string> {
  for (const history: object[] = [QUESTION]; ;) {
    const reply = await (way.endsWith("runner")
      ? runTools(client, api, way !== "runner", pay)
      : ask(client, api, way, history, seen));
    seen.push(reply, reply._request_id);
    const last = reply.choices?.[0].message ?? (reply.output ?? reply.content).at(-1);
    if (last.tool_calls?.length) {
      const [call] = last.tool_calls;
      history.push(last, { role: "tool", tool_call_id: call.id, content: await pay(JSON.parse(call.function.arguments)) });
    } else if (last.type === "function_call") {
      history.push(last, {
        type: "function_call_output",
        call_id: last.call_id,
        output: await pay(JSON.parse(last.arguments)),
      });
    } else if (last.type === "tool_use") {
      const result = { type: "tool_result", tool_use_id: last.id, content: await pay(last.input) };
      history.push({ role: "assistant", content: reply.content }, { role: "user", content: [result] });
    } else {
      return last.text ?? last.content[0].text ?? last.content;
    }
  }
}

async function ask(client: Wire, api: string, way: string, history: object[], seen: unknown[]): Promise<Wire> {
  const [resource, request] = [resourceOf(way === "beta" ? client.beta : client, api), requestOf(api, history)];
  switch (way) {
    case "stream": {
      const stream = resource.stream(request);
      for await (const event of stream) {
        seen.push(event.type ?? event);
      }
      return stream[api === "chat" ? "finalChatCompletion" : api === "responses" ? "finalResponse" : "finalMessage"]();
    }
    case "withResponse": {
      const { data, response, request_id: id } = await resource.create(request).withResponse();
      seen.push(id, response.url, response.status, response.statusText, [...response.headers.keys()]);
      return data;
    }
    case "asResponse":
      return (await resource.create(request).asResponse()).json();
    case "withOptions":
      return resourceOf(client.withOptions({ fetch }).withOptions({ defaultHeaders: { "x-copy": "1" } }), api).create(request);
    default:
      return way === "parse" ? resource.parse(request) : resource.create(request);
  }
}

function runTools(client: Wire, api: string, stream: boolean, pay: Pay): Promise<Wire> {
  const { tools, ...request } = requestOf(api);
  if (api === "responses") {
    const runner = new ResponsesToolRunner({ functions: [{ tool: tools[0], execute: (bill) => pay(Object(bill)) }] });
    return runner.run(client as OpenAI, request, { stream, eager: stream });
  }
  if (api === "chat") {
    const tool = { type: "function", function: { ...TOOL, function: pay, parse: JSON.parse } };
    return client.chat.completions.runTools({ ...request, stream, tools: [tool] }).finalChatCompletion();
  }
  return client.beta.messages
    .toolRunner({ ...request, stream, tools: [{ ...tools[0], run: pay, parse: Object }] })
    .runUntilDone();
}
