/** The tool of the plain loop. A payment is a line of output. */

import type { OpenAI } from "openai";

export const tools: OpenAI.ChatCompletionTool[] = [{ type: "function", function: { name: "pay" } }];

export async function transfer({ invoice, amount }: { invoice: string; amount: number }): Promise<string> {
  console.log(`transfer ${invoice} ${amount}`);
  return "paid";
}
