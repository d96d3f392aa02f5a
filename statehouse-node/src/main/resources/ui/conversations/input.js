/** Finds what the user sent in the settings of a declared run. A graph may never pass that to a model unchanged. */
import { parsePlain } from "../json.js";
import { isObject, messagesOf } from "./messages.js";

/** Converts LangChain's pairs of role and content, and the bindings' encoding of its message objects. */
const plain = (/** @type {any} */ message) =>
    Array.isArray(message) ? { role: message[0], content: message[1] } : isObject(message?.data) ? { role: message["@message"], content: message.data.content } : message;

/**
 * Returns the content of each user message in a run's input, or else a graph's whole input. A masked input is not stored.
 *
 * @param {any} run as `runs.get` returns it
 * @returns {import("./messages.js").Part[][]}
 */
export function inputOf(run) {
    const values = parsePlain(run?.settings ?? "null")?.values;
    const state = values?.__input ?? values?.["@input"];
    const messages = state === undefined ? (values?.input ?? values?.user_prompt ?? values?.prompt?.messages ?? values?.prompt ?? values?.messages ?? values?.["@origin"]?.messages?.slice(-1)) : isObject(state) ? state.messages : state;
    const spoken = [messages ?? []].flat().map(plain).flatMap(messagesOf).filter(({ role }) => role === "user");
    return spoken.length === 0 && state ? [[{ type: "data", label: "", value: state }]] : spoken.map(({ parts }) => parts);
}
