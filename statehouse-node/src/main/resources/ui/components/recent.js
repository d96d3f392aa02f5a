/** The messages that led to an approval request. */
import { arranged } from "../conversations/arrange.js";
import { sessionsAmong } from "../conversations/catalog.js";
import { EventCache, firstSequenceOf } from "../conversations/events.js";
import { RunCache } from "../conversations/runs.js";
import { stepsOfEvents } from "../conversations/steps.js";
import { lastMessages } from "../conversations/turns.js";
import { useRequest } from "../hooks.js";
import { html } from "../vendor/preact.js";
import { Prose } from "./content.js";

/** The numbers of last events that are searched, in turn, for the user's message. */
const WINDOWS = [20, 200];
const SHOWN_CHARS = 280;

/**
 * @param {string} ns
 * @param {any} approval
 * @param {AbortSignal} signal
 */
async function load(ns, { session: id, requested_at: requestedAt }, signal) {
    const session = (await sessionsAmong(ns, [id], signal))[0]?.session;
    const cache = new EventCache(ns, id);
    /** @type {ReturnType<typeof lastMessages>} */
    let messages = [];
    for (const size of session ? WINDOWS : []) {
        const count = Number(session.event_count);
        const events = await cache.range(Math.max(firstSequenceOf(session), count - size + 1), count, signal);
        const steps = stepsOfEvents(events).filter(step => step.ms <= Date.parse(requestedAt));
        const runs = steps.some(step => step.node) ? await new RunCache(ns, id).since(steps[0].ms, signal) : [];
        messages = lastMessages(arranged(steps, runs.filter(run => steps.some(step => step.run === run.id))));
        if (messages.some(({ role }) => role === "user")) {
            break;
        }
    }
    return messages;
}

/** @param {{ ns: string, approval: any }} props */
export function RecentMessages({ ns, approval }) {
    const { data = [], problem, isStale } = useRequest("messages", signal => load(ns, approval, signal));
    if (problem) {
        return html`<p class="faint">The last messages could not be loaded.</p>`;
    }
    return html`<ul class="recent" aria-label="Last messages" aria-busy=${isStale}>${data.map((/** @type {any} */ { role, text }) =>
        html`<li><span class="label">${role === "user" ? "User" : "Assistant"}</span><${Prose} text=${text} isMarkdown=${role !== "user"} limit=${SHOWN_CHARS} /></li>`)}</ul>`;
}
