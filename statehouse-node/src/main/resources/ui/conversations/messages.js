/** Converts the message formats of the agent frameworks into one. Stored data is untrusted, so any field may have any type. */
import { Digits, parsePlain } from "../json.js";

/**
 * @typedef {{ type: "text" | "reasoning" | "error", text: string }} TextPart
 * @typedef {{ type: "image", url: string }} ImagePart
 * @typedef {{ type: "call", id: string, name: string, input: unknown }} CallPart
 * @typedef {{ type: "result", id: string, name: string, parts: Part[], isError: boolean }} ResultPart
 * @typedef {{ type: "data", label: string, value: unknown }} DataPart
 * @typedef {TextPart | ImagePart | CallPart | ResultPart | DataPart} Part
 */

/**
 * @typedef {object} Message
 * @property {string} role user, assistant, system, tool, or a framework's own
 * @property {Part[]} parts
 * @property {string} [agent]
 * @property {string} [model]
 * @property {number} [tokensIn]
 * @property {number} [tokensOut]
 */

const ROLES = new Map(Object.entries({ human: "user", ai: "assistant", model: "assistant", developer: "system", function: "tool" }));

/**
 * @param {unknown} value
 * @returns {value is Record<string, any>}
 */
export const isObject = value => typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Digits);

/**
 * @param {unknown} value
 * @returns {any[]}
 */
export const asList = value => (Array.isArray(value) ? value : []);

/** Returns the first string among the values, or an empty one. */
export const firstText = (/** @type {unknown[]} */ ...values) => /** @type {string} */ (values.find(value => typeof value === "string") ?? "");

/** Returns the first number among the values. */
const firstNumber = (/** @type {unknown[]} */ ...values) => /** @type {number | undefined} */ (values.find(value => typeof value === "number"));

/**
 * Parses text that holds a JSON object or array, and returns anything else unchanged.
 *
 * @param {unknown} value
 */
function decoded(value) {
    try {
        return typeof value === "string" && /^\s*[[{]/.test(value) ? parsePlain(value) : value;
    } catch {
        return value;
    }
}

/**
 * @param {unknown} type
 * @param {unknown} base64 in the standard or the URL-safe alphabet
 * @returns {Part}
 */
function binary(type, base64) {
    const data = firstText(base64).replaceAll("-", "+").replaceAll("_", "/");
    return firstText(type).startsWith("image/")
        ? { type: "image", url: `data:${type};base64,${data}` }
        : { type: "data", label: `${firstText(type) || "binary"} attachment`, value: undefined };
}

/**
 * @param {Record<string, any>} block
 * @returns {Part}
 */
function attachment(block) {
    const source = [block.source, block.inline_data, block.file_data, block.image_url, block.image, block.content].find(isObject) ?? block;
    const url = firstText(source.url, source.uri, source.file_uri, block.image_url, block.image);
    const type = firstText(source.mime_type, source.media_type, source.mimeType, source.mediaType, block.modality);
    if (!url) {
        return binary(type, firstText(source.data, source.base64, source.content));
    }
    return /image/.test(type + firstText(block.type, block.kind)) ? { type: "image", url } : { type: "data", label: "attachment", value: url.slice(0, 2_000) };
}

/**
 * @param {Record<string, any>} call
 * @returns {CallPart}
 */
function toolCall(call) {
    const body = isObject(call.function) ? call.function : call;
    return {
        type: "call",
        id: firstText(call.call_id, call.callId, call.tool_call_id, call.id),
        name: firstText(body.name, body.tool_name),
        input: decoded(body.arguments ?? body.args ?? body.input),
    };
}

/**
 * @param {Record<string, any>} result
 * @returns {ResultPart}
 */
function toolResult(result) {
    return {
        type: "result",
        id: firstText(result.call_id, result.callId, result.tool_call_id, result.tool_use_id, result.id),
        name: firstText(result.name, result.tool_name),
        parts: resultParts(result.response ?? result.output ?? result.content),
        isError: result.is_error === true || result.status === "error" || result.part_kind === "retry-prompt",
    };
}

/** Block types that a tool may return as content. Any other object is the tool's data, whatever its `type` field says. */
const CONTENT = /^((input_|output_)?text|(input_)?image(_url|-url)?|binary)$/;

/**
 * @param {unknown} output
 * @returns {Part[]}
 */
export function resultParts(output) {
    const blocks = Array.isArray(output) ? output : [output];
    const isContent = blocks.length > 0 && blocks.every(block => isObject(block) && CONTENT.test(firstText(block.type, block.kind)));
    const value = decoded(output);
    return isContent || typeof value === "string" ? partsOf(output) : [{ type: "data", label: "", value: value ?? null }];
}

/**
 * @param {Record<string, any>} block
 * @returns {Part[]}
 */
function blockParts(block) {
    const type = firstText(block.type, block.part_kind, block.kind);
    if (isObject(block.function_call) || /^(tool[_-]call|tool_use|function_call|builtin-tool-call)$/.test(type)) {
        return [toolCall(block.function_call ?? block)];
    }
    const isResult = /^(tool_call_response|tool_result|(builtin-)?tool-return|function_call_(output|result))$/.test(type);
    if (isResult || isObject(block.function_response) || (type === "retry-prompt" && block.tool_name)) {
        return [toolResult(block.function_response ?? block)];
    }
    if (block.thought === true || type === "thinking" || type === "reasoning") {
        const sections = [...asList(block.summary), ...asList(block.content)].map(section => firstText(section?.text));
        const text = firstText(block.thinking, block.reasoning, block.text, block.content, sections.join("\n\n"));
        return text ? [{ type: "reasoning", text }] : [];
    }
    if (block.inline_data || block.file_data || /^((input_)?(image|audio|file)([_-]url)?|uri|blob|binary|document)$/.test(type)) {
        return [attachment(block)];
    }
    const text = block.text ?? block.refusal ?? block.content;
    return /^((input_|output_)?text|refusal|\w+-prompt|)$/.test(type) && text !== undefined ? partsOf(text) : [{ type: "data", label: type, value: block }];
}

/**
 * Converts message content: a string, a content block, or a list of both.
 *
 * @param {unknown} content
 * @returns {Part[]}
 */
export function partsOf(content) {
    if (Array.isArray(content)) {
        return content.flatMap(partsOf);
    }
    if (isObject(content)) {
        return blockParts(content);
    }
    return content === undefined || content === null || content === "" ? [] : [{ type: "text", text: String(content) }];
}

/**
 * Unwraps the envelopes of LangChain (Python and JavaScript), Google ADK and the Claude Agent SDK.
 *
 * @param {Record<string, any>} stored
 * @returns {Record<string, any>}
 */
function unwrapped(stored) {
    if (stored.lc === 1 && isObject(stored.kwargs)) {
        return { role: firstText(asList(stored.id).at(-1)).replace(/Message(Chunk)?$/, "").toLowerCase(), ...stored.kwargs };
    }
    if (typeof stored.author === "string") {
        const role = stored.author === "user" ? "user" : "assistant";
        return { ...stored, role, name: role === "user" ? "" : stored.author, content: stored.content?.parts };
    }
    return isObject(stored.message) ? { role: stored.type, ...stored.message } : stored;
}

/**
 * Converts one stored item. It may hold several messages, as a Pydantic AI request does.
 *
 * @param {unknown} stored
 * @returns {Message[]}
 */
export function messagesOf(stored) {
    if (!isObject(stored)) {
        return [{ role: "user", parts: partsOf(stored) }];
    }
    const item = unwrapped(stored);
    if (item.kind === "request") {
        return asList(item.parts).map(part => ({ role: part?.part_kind === "system-prompt" ? "system" : "user", parts: partsOf(part) }));
    }
    const type = /^(human|ai|system|tool|user|assistant)$/.test(firstText(item.type)) ? item.type : undefined;
    const named = firstText(item.role, item["@message"], item.kind === "response" ? "assistant" : type);
    const role = ROLES.get(named) ?? named;
    if (!role) {
        const isOpaque = Object.keys(item).length === 1 && Object.keys(item)[0].startsWith("@");
        return [isOpaque ? { role: "other", parts: [{ type: "data", label: "Stored in a binary or encrypted form, or too large to show", value: undefined }] } : { role: "assistant", parts: partsOf(item) }];
    }
    if (role === "tool" && !item.parts) {
        return [{ role, parts: [toolResult(item)] }];
    }
    const calls = asList(item.tool_calls).filter(isObject).map(toolCall);
    // LangChain repeats the provider's tool call blocks in `tool_calls`.
    const content = partsOf(item.parts ?? item.content).filter(part => calls.length === 0 || part.type !== "call");
    /** @type {Part[]} */
    const errors = firstText(item.error_message) ? [{ type: "error", text: item.error_message }] : [];
    const usage = item.usage_metadata ?? item.usage;
    return [
        {
            role,
            parts: [...content, ...calls, ...errors],
            agent: firstText(item.name),
            model: firstText(item.model, item.model_name, item.model_version, item.response_metadata?.model_name),
            tokensIn: firstNumber(usage?.input_tokens, usage?.prompt_token_count),
            tokensOut: firstNumber(usage?.output_tokens, usage?.candidates_token_count),
        },
    ];
}

/**
 * Returns the text of some parts on one line, for a list.
 *
 * @param {Part[]} parts
 * @returns {string}
 */
export const preview = parts =>
    parts
        .map(part => ("text" in part ? part.text.slice(0, 300) : part.type === "call" ? `calls ${part.name}` : part.type === "result" ? preview(part.parts) : `[${part.type}]`))
        .join(" ")
        .replace(/\s+/g, " ")
        .slice(0, 300);
