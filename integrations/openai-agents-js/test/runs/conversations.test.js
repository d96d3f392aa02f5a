import { testConversations } from "../../../testing/runs/conversations.js";
import { adapter } from "./binding.js";

testConversations("OpenAI Agents", adapter);
testConversations("OpenAI Agents, streamed", (worker) => adapter({ ...worker, stream: true }));
