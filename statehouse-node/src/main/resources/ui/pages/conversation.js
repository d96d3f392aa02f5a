/** One conversation: a session, such as a recorded run, or a thread that only a saver or session adapter stored. */
import { mayAct, stopSession } from "../actions.js";
import { ActionError, useAction } from "../components/action.js";
import { DownloadTest } from "../components/download.js";
import { Layout } from "../components/layout.js";
import { Empty, ErrorState, LOAD_FAILURE, Loaded, Loading } from "../components/states.js";
import { Transcript } from "../components/transcript.js";
import { TurnEnd } from "../components/turn.js";
import { arranged } from "../conversations/arrange.js";
import { EventCache, firstSequenceOf, isRecorded } from "../conversations/events.js";
import { RunCache, isUnfinished } from "../conversations/runs.js";
import { stepsOfEvents, stepsOfItems } from "../conversations/steps.js";
import { readThread, threadsAmong } from "../conversations/threads.js";
import { turnsOf } from "../conversations/turns.js";
import { useQuery, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { titleOf } from "../names.js";
import { href, namespaceOf } from "../router.js";
import { totalCost } from "../cost.js";
import { plural } from "../time.js";
import { html, useMemo, useRef, useState } from "../vendor/preact.js";

/** @typedef {import("../conversations/steps.js").Step} Step */

const LIVE_MS = 2_000;

/** A long conversation opens with this many of its last events or messages, which fill several screens. */
const OPENING = 60;

/** "Show earlier steps" adds this many. */
const EARLIER = 200;

/** A linked step is shown with this many before it. */
const CONTEXT = 20;

/**
 * Tracks where the transcript starts. `firstOf` returns that position, given the last one. New steps do not move it.
 *
 * @param {string | undefined} linked the step that was selected when the page opened
 */
function useWindow(linked) {
    const [earlier, setEarlier] = useState(0);
    const start = useRef(Number.isFinite(Number(linked)) ? Math.floor(Number(linked)) - CONTEXT : Infinity);
    const firstOf = (/** @type {number} */ last) => {
        start.current = Math.min(start.current, last - OPENING + 1);
        return start.current - earlier;
    };
    return { firstOf, earlier, showEarlier: () => setEarlier(earlier + EARLIER) };
}

/**
 * Returns the step that contains an event. A model request has no step of its own, and belongs to the next one.
 *
 * @param {Step[]} steps
 * @param {number} position
 */
const stepAt = (steps, position) => steps.find(step => step.id === position) ?? steps.find(step => step.lastId === position) ?? steps.find(step => step.id > position);

/**
 * Shows the "Why?" panel, whose modules load on first use.
 *
 * @param {Parameters<typeof import("../components/why.js").Why>[0]} props
 */
function Explanation(props) {
    const { data, problem } = useRequest("module", () => import("../components/why.js"));
    if (data) {
        return html`<${data.Why} key=${props.step.id} ...${props} />`;
    }
    return html`<div class="card panel explanation">${problem ? html`<${ErrorState} response=${LOAD_FAILURE} />` : html`<${Loading} />`}</div>`;
}

/** @param {{ ns: string, id: string, steps: Step[], position: string | undefined, cache?: EventCache, onEarlier?: () => void, note?: string, linked?: Step, endings?: Map<Step | undefined, unknown> }} props */
function Body({ ns, id, steps, position, cache, onEarlier, note, linked, endings }) {
    const selected = stepAt(steps.filter(step => step.refs.length > 0).toSorted((one, other) => one.id - other.id), Number(position));
    return html`<div class=${`conversation ${selected ? "explained" : ""}`}><${Transcript} ...${{ ns, steps, selected, onEarlier, note, linked, endings }} />
        ${selected && html`<${Explanation} ...${{ ns, id, steps, cache }} step=${selected} hasEarlier=${Boolean(onEarlier)} />`}</div>`;
}

/** @param {{ ns: string, name: string }} props */
const Title = ({ ns, name }) => html`<h1 class="wrap"><span class="faint">${printable(ns)} /</span> ${printable(name)}</h1>`;

/** @param {{ ns: string, id: string }} props */
const NotFound = ({ ns, id }) =>
    html`<${Empty}><p>There is no conversation ${printable(id)} in ${printable(ns)}.</p><a class="button" href=${href("", { q: id, timeline: undefined })}>Search all namespaces</a><//>`;

/** @param {{ session: any }} props */
function Totals({ session: { summary, labels = {} } }) {
    const { in: input, out: output } = summary.tokens;
    const cost = totalCost(summary.tokens);
    const tokens = Number(input) + Number(output);
    return html`<div class="facts">${cost && html`<b class="number">${cost}</b>`}${tokens > 0 && html`<span>${plural(tokens, "token")}</span>`}${summary.errors > 0 && html`<span class="chip minus">${plural(summary.errors, "error")}</span>`}
        ${Object.entries(labels).map(([name, value]) => html`<a class="chip" href=${href("", { q: `${name}=${value}`, timeline: undefined })}><span class="cut">${printable(`${name}=${value}`)}</span></a>`)}</div>`;
}

/** @param {{ ns: string, id: string, query: Record<string, string> }} props */
function SessionPage({ ns, id, query }) {
    const session = useQuery(ns, "events.get_session", { id, summary: true }, LIVE_MS);
    const count = Number(session.data?.event_count ?? 0);
    const { firstOf, showEarlier } = useWindow(query.step ?? query.show);
    const first = session.data ? Math.max(firstSequenceOf(session.data), firstOf(count)) : 1;
    const onEarlier = first > firstSequenceOf(session.data) ? showEarlier : undefined;
    // A session that was erased and created again has other events under the same numbers.
    const cache = useMemo(() => new EventCache(ns, id), [session.data?.created_at]);
    const runCache = useMemo(() => new RunCache(ns, id), [cache]);
    const stop = useAction();
    const load = async (/** @type {AbortSignal} */ signal) => {
        const range = await cache.range(first, count, signal);
        const found = await runCache.since(onEarlier ? (range[0]?.ms ?? 0) : 0, signal);
        return { events: range, runs: found, revision: key + JSON.stringify(found.map(run => [run.id, run.status, run.updated_at, run.hold])) };
    };
    const key = session.data ? JSON.stringify([session.data.created_at, first, count, stop.finished]) : "";
    // A run can change its status without an event.
    const response = useRequest(key, load, LIVE_MS);
    /** @type {Partial<Awaited<ReturnType<typeof load>>>} */
    const { events = [], runs = [], revision } = response.data ?? {};
    const steps = useMemo(() => arranged(stepsOfEvents(events), runs), [revision]);
    const isMissing = /NOT_FOUND/.test(session.problem?.kind ?? "");
    const endings = useMemo(() => {
        const turns = turnsOf(steps, events);
        // A score without a run goes to the session's latest run, or else to the session.
        const unnamed = turns.some(turn => turn.run) ? undefined : turns.at(-1);
        return new Map(turns.map(turn => [turn.steps.at(-1), html`<${TurnEnd} key=${`end ${turn.run || turn.steps[0].id}`} ...${{ ns, id, turn }} info=${runs.find(run => run.id === turn.run)} onScored=${session.retry}
            isScorable=${(Boolean(turn.run) && turn.steps.some(step => step.refs.length > 0)) || turn === unnamed} isPartial=${Boolean(onEarlier) && turn === turns[0]} />`]));
    }, [steps]);
    const head = html`<${Title} ns=${ns} name=${session.data?.name || titleOf(id)} />${session.data && !isMissing && html`<${Totals} session=${session.data} />`}`;
    const stopButton = runs.some(isUnfinished) && mayAct("WRITER", ns) && html`<button class="button danger" title="Ends the running, waiting and queued turns. Guarded calls in flight finish." disabled=${stop.isBusy} onClick=${() => stop.run(() => stopSession(ns, id))}>Stop</button>`;
    const tools = session.data && !isMissing && html`${stopButton}<a class="button" href=${href("session", { ns, id })}>Raw events</a>${events.some(isRecorded) && html`<a class="button" href=${href("runs", { ns, session: id })}>Runs</a><${DownloadTest} cache=${cache} count=${count} />`}`;
    return html`<${Layout} title=${id} head=${head} tools=${tools} link=${href("conversation", { ...query, ns })} words=${["session events", [id]]}>
        <${ActionError} error=${stop.error} />${isMissing ? html`<${NotFound} ns=${ns} id=${id} />` : html`<${Loaded} response=${session.problem ? session : response} isLive=${true}>${() => html`<${Body} ...${{ ns, id, steps, cache, onEarlier, endings }} linked=${stepAt(steps, Number(query.show))} position=${query.step} />`}<//>`}<//>`;
}

/** @param {{ steps: Step[], hasEarlier: boolean }} props */
function ThreadTotals({ steps, hasEarlier }) {
    const tokens = steps.reduce((sum, step) => sum + (step.tokensIn ?? 0) + (step.tokensOut ?? 0), 0);
    return html`<span>${tokens > 0 && `${plural(tokens, "token")} in `}${hasEarlier && "the last "}${plural(steps.length, "step")}</span>`;
}

/** @param {{ ns: string, agent: string, query: Record<string, string> }} props */
function ThreadPage({ ns, agent, query }) {
    const found = useRequest("thread", async signal => (await threadsAmong(ns, [agent], signal))[0] ?? null, LIVE_MS);
    const info = found.data;
    const { firstOf, earlier, showEarlier } = useWindow(query.step);
    const thread = useRequest(info ? `messages ${info.revision} ${earlier}` : "", signal => readThread(info, { firstOf }, signal));
    const steps = useMemo(() => stepsOfItems(thread.data?.items ?? []), [thread.data]);
    const onEarlier = thread.data?.hasEarlier ? showEarlier : undefined;
    const id = info?.id ?? agent;
    const head = html`<${Title} ns=${ns} name=${id} />${info && html`<div class="facts"><span class="chip">${info.layout.framework}</span>${thread.data && html`<${ThreadTotals} steps=${steps} hasEarlier=${thread.data.hasEarlier} />`}</div>`}`;
    return html`<${Layout} title=${id} head=${head} tools=${html`<a class="button" href=${href("agent", { ns, agent })}>Raw keys</a>`} link=${href("conversation", { ...query, ns })} words=${["keys", [agent]]}>
        ${info === null ? html`<${NotFound} ns=${ns} id=${agent} />` : html`<${Loaded} response=${found.problem ? found : thread} isLive=${true}>${() => html`<${Body} ...${{ ns, id, steps, onEarlier }} position=${query.step} note=${thread.data?.note} />`}<//>`}<//>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Conversation({ query }) {
    const ns = namespaceOf(query);
    const { id = "", agent, timeline } = query;
    const key = JSON.stringify([ns, id, agent, timeline]);
    return agent ? html`<${ThreadPage} key=${key} ns=${ns} agent=${agent} query=${query} />` : html`<${SessionPage} key=${key} ns=${ns} id=${id} query=${query} />`;
}
