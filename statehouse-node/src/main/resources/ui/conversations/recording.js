/** Builds the file from which the clients' `Recording` reruns a run as a test. */
import { ApiError, eachOf, orNull, read } from "../api.js";
import { isRecorded } from "./events.js";
import { asList } from "./messages.js";
import { refOf } from "./reads.js";
import { listRuns } from "./runs.js";
import { joinParts } from "./store.js";

/**
 * Returns the JSON of a value that the run read, or null if retention has erased it.
 *
 * @param {any} recorded
 * @param {AbortSignal} signal
 */
async function valueRead(recorded, signal) {
    const { timeline, ...ref } = await refOf(recorded, signal);
    const isKnown = timeline !== undefined;
    const state = isKnown && ref.version !== "0" ? await orNull(read("version", { ...ref, options: { timeline, parts: true } }, signal)) : null;
    if (!state && ref.version !== "0") {
        return null;
    }
    const value = state?.parts ? await joinParts(ref.namespace, state.parts.sha256, signal) : (state?.json ?? "null");
    const fields = { namespace: ref.namespace, agent: ref.agentId, key: ref.key, version: Number(ref.version), commit_ts: Number(state?.commitTs ?? 0), exists: state?.exists ?? false };
    return `${JSON.stringify(fields).slice(0, -1)},"value":${value}}`;
}

/**
 * Returns the file's text. Payloads and values are copied as text, so that every digit is preserved.
 *
 * @param {string} ns
 * @param {string} id
 * @param {import("./events.js").StoredEvent[]} events the whole session
 * @param {AbortSignal} signal
 */
export async function recordingOf(ns, id, events, signal) {
    if (events.some(event => event.payload?.["statehouse.error"])) {
        throw new ApiError("LIMIT_EXCEEDED", "This run has an event that is too large for the browser. Save it with Recording.fetch instead.");
    }
    const recorded = events.filter(isRecorded);
    const lines = recorded.map(({ sequence, type, ms, text }) => `${JSON.stringify({ sequence, type, time: new Date(ms).toISOString() }).slice(0, -1)},"payload":${text}}`);
    const state = [];
    // A step with many reads stores them in further events, whose keys extend its own.
    for (const [key, group] of Map.groupBy(recorded.filter(({ payload }) => payload.reads), ({ payload }) => String(payload.key).split("/reads/")[0])) {
        const values = await eachOf(group.flatMap(({ payload }) => asList(payload.reads)), one => valueRead(one, signal));
        state.push(`${JSON.stringify(key)}:[${values.filter(Boolean).join(",")}]`);
    }
    const { runs } = await listRuns(ns, { session_id: id }, Infinity, signal);
    const stopped = runs.filter(run => run.cancellation?.is_stop).map(run => run.id);
    const stops = stopped.length ? `"stopped_runs":${JSON.stringify(stopped)},` : "";
    return `{"format":"statehouse-recording","v":1,"session_id":${JSON.stringify(id)},${stops}\n"events":[\n${lines.join(",\n")}\n],\n"state":{\n${state.join(",\n")}\n}}\n`;
}
