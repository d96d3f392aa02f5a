/** Stores tool results that are too large for the record of their call. */

import type { Calls } from "./calls.js";
import { put } from "./changes.js";
import { commit } from "./commit.js";
import { RESULT_REFERENCE, TOOL_RESULTS } from "./contract.js";
import { OutcomeUnknown, Unavailable } from "./errors.js";
import { newId } from "./ids.js";
import { decode, encode, type JsonText } from "./json.js";
import { scan } from "./reads.js";
import { transaction } from "./requests.js";

/** The largest result that is stored in the record of a call. */
const RECORD_BYTES_MAX = 1_000_000;
const DAY_MS = 86_400_000;
/** How long the server keeps the record of a call by default. */
const KEEP_MS = 30 * DAY_MS;

/**
 * Returns the output to record for a result: the result itself, or a reference to the key in which it has been stored.
 * That key outlives the call's record by a day.
 */
export async function storeResult(calls: Calls, result: JsonText, keepMs = KEEP_MS): Promise<JsonText> {
  const { text } = result;
  if (new TextEncoder().encode(text).length <= RECORD_BYTES_MAX && !text.startsWith(`{"${RESULT_REFERENCE}":`)) {
    return result;
  }
  const name = newId();
  const { namespace, actor } = calls.options;
  const write = put(TOOL_RESULTS, `${name}/0`, text, { ttlMs: keepMs + DAY_MS });
  try {
    // All timelines share the records of tool calls.
    await commit(calls.onMain(), newId(), transaction(namespace, [write], { actor }), {});
  } catch (cause) {
    // This commit's id says nothing about whether the outcome was recorded.
    throw cause instanceof OutcomeUnknown ? new Unavailable(cause.message, { cause }) : cause;
  }
  return encode({ [RESULT_REFERENCE]: name }, "the result");
}

/** Returns the result for a recorded output, fetching it if the server sent a reference. */
export async function loadResult(calls: Calls, output: unknown): Promise<unknown> {
  if (!isReference(output)) {
    return output;
  }
  let text = "";
  for await (const part of scan<string>(calls.onMain(), TOOL_RESULTS, `${output[RESULT_REFERENCE]}/`, {})) {
    text += part.value;
  }
  return decode(text);
}

function isReference(output: unknown): output is { readonly [RESULT_REFERENCE]: string } {
  return typeof output === "object" && output !== null && RESULT_REFERENCE in output && Object.keys(output).length === 1;
}
