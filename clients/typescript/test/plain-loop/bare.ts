import { OpenAI } from "openai";
import { tools, transfer } from "./office.js";

const client = new OpenAI();
const pay = transfer;

export const answer = async (text: string) => {
  const messages: OpenAI.ChatCompletionMessageParam[] = [{ role: "user", content: text }];
  for (;;) {
    const { choices } = await client.chat.completions.create({ model: "gpt-5", messages, tools });
    const reply = choices[0]?.message;
    if (!reply?.tool_calls) {
      return reply?.content;
    }
    messages.push(reply);
    for (const call of reply.tool_calls.filter((one) => one.type === "function")) {
      const content = await pay(JSON.parse(call.function.arguments)).catch(String);
      messages.push({ role: "tool", tool_call_id: call.id, content });
    }
  }
};
