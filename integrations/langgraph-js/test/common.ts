/** Shared test helpers. */

import type { IndexConfig } from "@langchain/langgraph-checkpoint";
import type { StatehouseOptions } from "statehouse-client";
import { newNamespace, testAddress } from "statehouse-client/testing";

const addresses = await testAddress();

/** Returns client options for the running node and a new namespace. */
export function options(): StatehouseOptions {
  return { addresses, namespace: newNamespace(), timeoutMs: 60_000 };
}

/** Returns options like `options`, and the traffic that they have caused. */
export function metered() {
  const traffic = { requests: 0, sent: 0, received: 0 };
  const counting = async (url: string, init: RequestInit): Promise<Response> => {
    const response = await fetch(url, init);
    const body = await response.arrayBuffer();
    traffic.requests++;
    traffic.sent += String(init.body).length;
    traffic.received += body.byteLength;
    return new Response(body, response);
  };
  const cost = async (work: () => Promise<unknown>): Promise<typeof traffic> => {
    Object.assign(traffic, { requests: 0, sent: 0, received: 0 });
    await work();
    return { ...traffic };
  };
  return { opened: { ...options(), fetch: counting }, cost };
}

const vector = (text: string): number[] => [..."aeiou"].map((vowel) => text.split(vowel).length - 1);

/** A model that counts vowels. */
export const embeddings = {
  embedQuery: async (text: string) => vector(text),
  embedDocuments: async (texts: string[]) => texts.map(vector),
} as IndexConfig["embeddings"];
