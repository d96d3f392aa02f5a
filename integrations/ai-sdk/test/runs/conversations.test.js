import { testConversations } from "../../../testing/runs/conversations.js";
import { adapter } from "./adapter.js";

testConversations("generateText", adapter, { keepsCalls: false });
testConversations("streamText", (worker) => adapter({ ...worker, isStream: true }), { keepsCalls: false });
