/** Groups a conversation's steps into turns, each with its scores and timing. */
import { firstText } from "./messages.js";

/** @typedef {import("./steps.js").Step} Step */
/** @typedef {{ name: string, value: unknown, comment?: string | null, author?: string | null }} Score */

/**
 * A run or, in a session without runs, the steps from one user message to the next.
 *
 * @typedef {{ run: string, steps: Step[], scores: Score[] }} Turn
 */

const LAST_MESSAGES = 3;

/**
 * @param {Step[]} steps
 * @param {import("./steps.js").SessionEvent[]} events
 * @returns {Turn[]}
 */
export function turnsOf(steps, events) {
    /** @type {Map<string | number, Turn>} */
    const byKey = new Map();
    /** @type {string | number} */
    let key = 0;
    for (const step of steps) {
        key = step.run || (step.role === "user" && !step.isNested ? step.id : key);
        const turn = byKey.get(key) ?? { run: step.run ?? "", steps: [], scores: [] };
        turn.steps.push(step);
        byKey.set(key, turn);
    }
    const turns = [...byKey.values()];
    for (const { payload, sequence } of events.filter(isScore)) {
        const turn = payload.run ? byKey.get(payload.run) : turns.findLast(one => one.steps[0].id < sequence);
        const score = { name: payload.name, value: payload.value, comment: firstText(payload.comment), author: firstText(payload.author) };
        if (turn) {
            turn.scores = [...turn.scores.filter(({ name, author }) => name !== score.name || author !== score.author), score];
        }
    }
    return turns;
}

/** Applications may have events of their own with this type. */
export const isScore = (/** @type {import("./steps.js").SessionEvent} */ { type, payload }) => type === "score" && payload?.v === 1 && typeof payload.name === "string";

/**
 * Returns the calls and the waits for an approval or an answer among some steps, in milliseconds from the first.
 *
 * @param {Step[]} steps
 */
export function spansOf(steps) {
    const spans = steps.filter(step => /^(assistant|tool|error|stop|question)$/.test(step.role)).flatMap(step => {
        if (step.role === "question") {
            const answer = steps.find(one => one.role === "answer" && one.id > step.id);
            return answer ? [{ step, isWait: true, start: step.ms, length: answer.ms - step.ms }] : [];
        }
        // An event has the time of its commit, which follows the call that it reports.
        const end = step.endMs ?? step.ms;
        const length = step.durationMs ?? end - (step.decidedMs ?? step.ms);
        const call = { step, isWait: false, start: end - length, length };
        return step.decidedMs === undefined ? [call] : [{ step, isWait: true, start: step.ms, length: step.decidedMs - step.ms }, call];
    });
    const first = spans.reduce((least, { start }) => Math.min(least, start), Infinity);
    return spans.map(span => ({ ...span, start: span.start - first }));
}

/**
 * Returns the last texts between the user and the agent, always with the user's latest.
 *
 * @param {Step[]} steps
 */
export function lastMessages(steps) {
    const all = steps
        .filter(({ role, isNested, isInternal, status }) => (role === "user" || role === "assistant") && !isNested && !isInternal && !status)
        .map(({ role, parts }) => ({ role, text: parts.flatMap(part => (part.type === "text" ? [part.text] : part.type === "image" ? ["[image]"] : [])).join("\n") }))
        .filter(({ text }) => text.trim());
    const asked = all.findLast(({ role }) => role === "user");
    const last = all.slice(-LAST_MESSAGES);
    return asked && !last.includes(asked) ? [asked, ...last.slice(1)] : last;
}
