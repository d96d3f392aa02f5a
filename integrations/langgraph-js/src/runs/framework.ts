/** The private names of LangChain and LangGraph that recorded runs rely on. */

import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AsyncCaller } from "@langchain/core/utils/async_caller";
import { Pregel } from "@langchain/langgraph/pregel";
import { requirePrivateNames } from "statehouse-client/internal";

/** The versions in the lock file. */
export const TESTED = { "@langchain/core": "1.5.7", "@langchain/langgraph": "1.8.3", langchain: "1.6.16" };

/** Throws `GuardError` if a method that the middleware wraps is missing. Calls would otherwise go unrecorded and uncharged. */
export function requireFramework(): void {
  requirePrivateNames(TESTED, {
    AsyncCaller: [AsyncCaller.prototype, "callWithRetries"],
    BaseChatModel: [BaseChatModel.prototype, "_streamIterator", "_streamResponseChunks"],
    // Every runnable inherits a method of this name, but only the graph's own one is wrapped.
    Pregel: [Object.getOwnPropertyDescriptors(Pregel.prototype), "_streamIterator"],
  });
}
