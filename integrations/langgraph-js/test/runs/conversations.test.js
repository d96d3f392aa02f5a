import { testConversations } from "../../../testing/runs/conversations.js";
import { adapter } from "./adapter.js";

testConversations("createAgent", adapter);
