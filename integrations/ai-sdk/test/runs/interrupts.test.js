import { createOpenAI } from "@ai-sdk/openai";
import { extractJsonMiddleware, generateText, stepCountIs, streamText, tool, wrapLanguageModel } from "ai";
import { StatehouseRecorder, withRecordedReplies } from "statehouse-ai-sdk";
import { z } from "zod";
import { testOwnApprovals } from "../../../testing/runs/interrupts.js";
import { MODEL } from "../../../testing/runs/model-server.js";
import { OLD } from "../../../testing/runs/rerun-world.js";

const inputSchema = z.object({ order: z.string(), amount: z.number().default(0) });
const middleware = extractJsonMiddleware({ transform: (text) => text.replace("Old: ", "") });

// The streamed calls ask through toolApproval, and the others through needsApproval.
function build({ db, url, functions, options }, stream, isDirect, replier) {
  const model = createOpenAI({ baseURL: url, apiKey: "none" }).chat(MODEL);
  const needsApproval = !(isDirect || stream);
  const tools = Object.fromEntries(
    Object.entries(functions).map(([name, execute]) => [name, tool({ inputSchema, execute, needsApproval })]),
  );
  const house = new StatehouseRecorder(db, "support", isDirect ? options() : { guards: { refund: { key: (a) => a.order } } });
  const histories = {};
  const toolApproval = { refund: "user-approval" };
  const settings = { instructions: OLD, stopWhen: stepCountIs(5), ...(stream && { toolApproval }) };
  const attached = replier === "recording" && house.attach({ model, tools, ...settings });
  const call = (session, messages) => {
    if (attached) {
      return attached[stream ? "stream" : "generate"]({ session, messages });
    }
    const wrapped = house.wrap({ session, model, tools });
    return (stream ? streamText : generateText)({
      ...wrapped,
      ...settings,
      ...(isDirect && { model: wrapLanguageModel({ model: wrapped.model, middleware }) }),
      ...(replier === "withRecordedReplies" && { toolApproval: withRecordedReplies(toolApproval) }),
      messages,
    });
  };
  const ask = async (session, content, reply, role = "user") => {
    const messages = [...(histories[session] ?? []), { role, content }];
    const result = await call(session, messages);
    await result.consumeStream?.();
    histories[session] = [...messages, ...(await result.responseMessages)];
    if (reply) {
      const { approvalId } = (await result.content).find(({ type }) => type === "tool-approval-request");
      const decision = reply === true ? { approved: true } : { approved: false, reason: reply };
      await ask(session, [{ type: "tool-approval-response", approvalId, ...decision }], undefined, "tool");
    }
  };
  return [house, ask];
}

testOwnApprovals(build, ["recording", "withRecordedReplies"]);
