/** The raw events of a session, with its goals, tool executions and cost. */
import { query as agentQuery, read as readState } from "../api.js";
import { Chart } from "../components/chart.js";
import { Layout } from "../components/layout.js";
import { List } from "../components/list.js";
import { Empty, ErrorState, Loading } from "../components/states.js";
import { ToolCall } from "../components/toolcall.js";
import { Box } from "../components/value.js";
import { firstSequenceOf } from "../conversations/events.js";
import { preview } from "../conversations/messages.js";
import { contentOf } from "../conversations/steps.js";
import { useCall, useKeys, useQuery, useRequest } from "../hooks.js";
import { brief, parsePlain, parseValue, printable } from "../json.js";
import { firstOnPage } from "../paging.js";
import { isNarrow, zone } from "../preferences.js";
import { href, namespaceOf, route, setQuery } from "../router.js";
import { money, totalCost } from "../cost.js";
import { dateTime, duration, plural, since } from "../time.js";
import { html, useMemo } from "../vendor/preact.js";

const ROW_PX = 25;

/** On a narrow screen, an event's text gets lines of its own. */
const NARROW_ROW_PX = 84;

/** Events per page; most sessions fit on one. */
const PAGE = 10_000;
const LIVE_MS = 3_000;

/** Longer pauses between events are shown. */
const GAP_MS = 60_000;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/**
 * Groups of event types, in the order of the filter.
 *
 * @satisfies {Record<string, { title: string, types: string[] }>}
 */
const KINDS = {
    user: { title: "user", types: ["user_message"] },
    llm: { title: "model", types: ["llm_request", "llm_response"] },
    tool: { title: "tools", types: ["tool_called", "tool_result"] },
    state: { title: "state", types: ["state_updated"] },
    error: { title: "errors", types: ["error"] },
    custom: { title: "other", types: [] },
};

/** @typedef {keyof typeof KINDS} Kind */

/** Returns the display name of an event type. */
const titleOf = (/** @type {string} */ type) => type.replace(/^llm_request$/, "model request").replace(/^llm_response$/, "model response").replaceAll("_", " ");

/** @param {string} type */
const kindOf = type => /** @type {Kind} */ (Object.keys(KINDS).find(kind => /** @type {string[]} */ (KINDS[/** @type {Kind} */ (kind)].types).includes(type)) ?? "custom");

/** The most recently read page. */
let known = { page: "", events: /** @type {any[]} */ ([]) };

/**
 * Reads a page of events. Events are append-only, so only new ones are fetched.
 *
 * @param {string} ns
 * @param {string} id
 * @param {number} first the sequence number of the page's first event
 * @param {AbortSignal} signal
 */
async function eventsOf(ns, id, first, signal) {
    const page = JSON.stringify([ns, id, first, route.peek().query.timeline]);
    const events = known.page === page ? [...known.events] : [];
    const end = first + PAGE;
    let from = Number(events.at(-1)?.sequence_number ?? first - 1) + 1;
    while (from && from < end) {
        const more = await agentQuery(ns, "events.read", { id, from_seq: from, limit: Math.min(2_000, end - from) }, signal);
        events.push(...more.events.map((/** @type {any} */ event) => ({ ...event, ms: Date.parse(event.timestamp) })));
        from = Number(more.next_seq ?? 0);
    }
    known = { page, events };
    return { events, first };
}

/**
 * Summarizes an event on one line, using its main text field if it has one.
 *
 * @param {any} event
 */
function summary(event) {
    const text = event.payload ?? "null";
    if (text.length > 20_000) {
        return `${printable(text.slice(0, 160))}…`;
    }
    const value = parseValue(text);
    if (event.type === "state_updated" && value instanceof Map && typeof value.get("key") === "string") {
        return printable(String(value.get("key")));
    }
    if (value instanceof Map && value.get("message") instanceof Map) {
        return `“${printable(preview(contentOf(parsePlain(text))))}”`;
    }
    const main = value instanceof Map ? (value.get("content") ?? value.get("text") ?? value.get("message") ?? value.get("error")) : value;
    return typeof main === "string" ? `“${printable(main.slice(0, 300))}”` : brief(value, 200);
}

/**
 * Inserts a row for each long pause.
 *
 * @param {any[]} events
 */
function withGaps(events) {
    /** @type {any[]} */
    const rows = [];
    events.forEach((event, index) => {
        const before = events[index - 1];
        const silence = before ? event.ms - before.ms : 0;
        if (silence > GAP_MS) {
            rows.push({ gap: silence });
        }
        rows.push(event);
    });
    return rows;
}

/** @param {{ event: any, start: number, isChosen: boolean }} props */
const EventRow = ({ event, start, isChosen }) => {
    const { metadata, type } = event;
    const tokens = Number(metadata.tokens_in ?? 0) + Number(metadata.tokens_out ?? 0);
    const says = summary(event);
    return html`<button class=${`event t-${kindOf(type)}`} role="listitem" aria-current=${isChosen ? "true" : undefined} onClick=${() => setQuery({ event: event.sequence_number, run: undefined }, false)}>
        <span class="at mono">${since(event.ms - start)}</span><span class="lane" />
        <span class="type cut">${printable(metadata.tool_name ?? titleOf(type))}</span>
        <span class=${`what cut ${says.startsWith("“") ? "" : "mono"}`}>${says}</span>
        <span class="many number">${metadata.duration_ms ? duration(Number(metadata.duration_ms)) : ""}</span>
        <span class="many number">${tokens ? tokens.toLocaleString("en") : ""}</span></button>`;
};

/** @param {any} props oldest and count = the first and last sequence numbers, begun = the session's creation time */
function Events({ data, query, count, oldest, begun }) {
    const { first } = data;
    const start = first > oldest ? begun : (data.events[0]?.ms ?? 0);
    const select = (/** @type {number} */ event) => setQuery({ event, run: undefined });
    const off = new Set((query.hide ?? "").split(",").filter(Boolean));
    const counts = Object.keys(KINDS).map(kind => ({ kind, count: data.events.filter((/** @type {any} */ event) => kindOf(event.type) === kind).length }));
    const shown = useMemo(() => data.events.filter((/** @type {any} */ event) => !off.has(kindOf(event.type))), [data, query.hide]);
    const rows = useMemo(() => withGaps(shown), [shown]);
    const chosen = rows.findIndex(row => String(row.sequence_number) === query.event);
    const step = (/** @type {number} */ by) => {
        const at = shown.findIndex((/** @type {any} */ event) => String(event.sequence_number) === query.event);
        const next = shown[Math.min(shown.length - 1, Math.max(0, at + by))];
        setQuery({ event: next?.sequence_number, run: undefined }, false);
    };
    useKeys({
        j: { description: "next event", run: () => step(1) },
        k: { description: "previous event", run: () => step(-1) },
    });
    const toggle = (/** @type {string} */ kind) => {
        const left = off.has(kind) ? [...off].filter(other => other !== kind) : [...off, kind];
        setQuery({ hide: left.join(",") || undefined }, false);
    };
    const onlyErrors = () => setQuery({ hide: query.hide ? undefined : Object.keys(KINDS).filter(kind => kind !== "error").join(",") }, false);
    return html`<section class="card panel"><header><div class="filters grow">${counts.filter(({ count }) => count > 0).map(({ kind, count }) => html`<button class=${`chip t-${kind} ${off.has(kind) ? "off" : ""}`} aria-pressed=${!off.has(kind)} onClick=${() => toggle(kind)}><i /><b>${KINDS[/** @type {Kind} */ (kind)].title}</b> ${count}</button>`)}
            ${counts.some(({ kind, count }) => kind === "error" && count > 0) && html`<button class="button small" onClick=${onlyErrors}>${query.hide ? "Show all" : "Only errors"}</button>`}</div>
            ${count - oldest >= PAGE && html`<span class="soft">from event ${first.toLocaleString("en")} on</span><button class="button small" disabled=${first === oldest} onClick=${() => select(first - 1)}>Earlier</button><button class="button small" disabled=${first + PAGE > count} onClick=${() => select(first + PAGE)}>Later</button>`}</header>
        <div class="event names" aria-hidden="true"><span class="at">since start</span><span /><span>event</span><span /><span class="many">duration</span><span class="many">tokens</span></div>
        <${List} kind="events" label="Events" count=${rows.length} height=${isNarrow.value ? NARROW_ROW_PX : ROW_PX} chosen=${chosen} row=${(/** @type {number} */ at) => {
            const row = rows[at];
            return row.gap ? html`<div class="gap" role="listitem" key=${`gap ${at}`}>${duration(row.gap)} without an event</div>` : html`<${EventRow} key=${row.sequence_number} event=${row} start=${start} isChosen=${at === chosen} />`;
        }} /></section>`;
}

const SIGNS = { completed: ["ok", "✓"], failed: ["bad", "✕"], cancelled: ["wait", "–"], running: ["run", "◔"], pending: ["wait", "○"] };

const STATES = { completed: "plus", failed: "minus", in_progress: "accent", pending: "", cancelled: "" };

/** @param {any} execution */
function tookOf(execution) {
    const start = Date.parse(execution.started_at ?? execution.created_at);
    return execution.completed_at ? duration(Date.parse(execution.completed_at) - start) : execution.status;
}

/** @param {{ goals: any[], chosen: string }} props */
function Goals({ goals, chosen }) {
    const done = goals.filter(({ goal }) => goal.status === "completed").length;
    const open = goals.flatMap(({ executions }) => executions).filter(execution => !execution.completed_at);
    const runs = (/** @type {any[]} */ executions) =>
        executions.map(execution => {
            const [kind, sign] = SIGNS[/** @type {keyof typeof SIGNS} */ (execution.status)] ?? ["wait", "?"];
            return html`<button class="run" aria-current=${execution.id === chosen ? "true" : undefined} onClick=${() => setQuery({ run: execution.id, event: undefined }, false)}>
                <i class=${kind} role="img" aria-label=${execution.status}>${sign}</i><span class="mono cut">${printable(execution.tool_name)}</span><span class="faint number">${tookOf(execution)}</span>
                <span class="own mono cut">${printable(execution.idempotency_key ?? "")}</span></button>`;
        });
    return html`<section class="card panel goals"><header><h2>Goals</h2><span class="faint">${done} of ${goals.length} completed</span></header>
        <div class="scroll">${open.length > 0 && html`<div class="goal">${plural(open.length, "call")} unfinished</div>${runs(open)}`}
            ${goals.map(({ goal, executions }) => html`<div class="goal"><span class="cut">${printable(goal.title)}</span><span class=${`chip ${STATES[/** @type {keyof typeof STATES} */ (goal.status)]}`}>${goal.status.replace("_", " ")}</span></div>${runs(executions)}`)}</div></section>`;
}

/**
 * Links an event to its agent's state at that commit. The session's `agent` label names the agent.
 *
 * @param {{ ns: string, event: any, agent: string | undefined }} props
 */
function MomentOf({ ns, event, agent }) {
    const ref = { namespace: ns, agentId: `@events:${event.session_id}`, key: `events/${String(event.sequence_number).padStart(19, "0")}`, version: "1" };
    const response = useCall("commit", { version: ref });
    const at = response.isCurrent ? response.data.commitTs : undefined;
    return agent
        ? html`<a class="button moment" href=${href("agent", { ns, agent, at })}>Agent state at this point</a>`
        : html`<a class="button moment" href=${href("agent", { ns, agent: ref.agentId, key: ref.key, at })}>View the stored event</a>`;
}

/** @param {any} event only these types count toward the node's totals */
const isMetered = event => event.type === "llm_request" || event.type === "llm_response" || (event.type === "error" && typeof event.payload?.key === "string" && event.payload.key.startsWith("llm/"));

/**
 * Returns the session's tokens and cost up to and including an event.
 *
 * @param {any[]} events starting with the session's first event
 * @param {any} event
 */
function spentUntil(events, event) {
    const until = events.slice(0, events.indexOf(event) + 1).filter(isMetered);
    const sum = (/** @type {string} */ name) => until.reduce((all, one) => all + Number(one.metadata[name] ?? 0), 0);
    const tokens = sum("tokens_in") + sum("tokens_out");
    const cost = sum("cost_usd");
    return [tokens && plural(tokens, "token"), cost && money(cost)].filter(Boolean).join(", ");
}

/** @param {{ ns: string, event: any, agent: string | undefined, spent: string }} props */
function EventDetail({ ns, event, agent, spent }) {
    const more = Object.entries(event.metadata).filter(([name]) => name !== "extra");
    return html`<section class="card panel detail"><header><h2 class="cut">${printable(titleOf(event.type))}</h2></header>
        <div class="scroll"><span class="soft number">${dateTime(event.ms, zone.value, Date.now())}</span><div><h3>Payload</h3><${Box} text=${event.payload} name=${`event-${event.sequence_number}`} /></div>
            ${more.length > 0 && html`<dl>${more.map(([name, value]) => html`<dt>${name.replaceAll("_", " ")}</dt><dd class="mono">${printable(String(value))}</dd>`)}</dl>`}
            ${spent && html`<div><h3>Spent so far</h3><span class="number">${spent}</span></div>`}
            <${MomentOf} ns=${ns} event=${event} agent=${agent} /></div></section>`;
}

/**
 * Shows an execution's entry in the tool ledger, if it has one.
 *
 * @param {{ ns: string, name: string }} props
 */
function LedgerEntry({ ns, name }) {
    const { data } = useQuery(ns, "tools.get", { key: name }, LIVE_MS);
    return data && html`<${ToolCall} ns=${ns} name=${name} known=${data} isListed=${true} />`;
}

/** @param {{ ns: string, execution: any }} props */
const RunDetail = ({ ns, execution }) => html`<section class="card panel detail"><header><h2 class="mono cut">${printable(execution.tool_name)}</h2><span class="chip">${execution.status}</span><span class="grow" /><span class="faint number">${tookOf(execution)}</span></header>
    <div class="scroll">${execution.idempotency_key && html`<div><h3>Idempotency key</h3><pre class="box">${printable(execution.idempotency_key)}</pre></div><${LedgerEntry} key=${execution.id} ns=${ns} name=${execution.idempotency_key} />`}
        <div><h3>Input</h3><${Box} text=${execution.tool_input} name="input" /></div>
        ${execution.error ? html`<div><h3>Error</h3><pre class="box">${printable(execution.error)}</pre></div>` : html`<div><h3>Output</h3><${Box} text=${execution.output} name="output" /></div>`}</div></section>`;

/**
 * Resolves an id to an event session: either its own id, or that of the goal session it belongs to. Both kinds may be UUIDs.
 *
 * @param {string} ns
 * @param {string} id
 * @param {AbortSignal} signal
 */
async function eventSession(ns, id, signal) {
    if (!UUID.test(id) || (await readState("state", { namespace: ns, agentId: `@events:${id}`, key: "session" }, signal)).exists) {
        return id;
    }
    const found = await agentQuery(ns, "events.list_sessions", { labels: { session_id: id }, limit: 1 }, signal);
    return found[0]?.id ?? "";
}

/**
 * Loads a session's totals and labels.
 *
 * @param {string} ns
 * @param {string} id
 * @param {AbortSignal} signal
 */
async function aboutOf(ns, id, signal) {
    const [state, session] = await Promise.all([agentQuery(ns, "events.state", { id }, signal), agentQuery(ns, "events.get_session", { id }, signal)]);
    return { ...state, labels: session.labels, name: session.name, oldest: firstSequenceOf(session), begun: Date.parse(session.created_at) };
}

/** @param {{ query: Record<string, string> }} props */
export function Session({ query }) {
    const ns = namespaceOf(query);
    const id = query.id ?? "";
    const own = useRequest(JSON.stringify([ns, id]), signal => eventSession(ns, id, signal));
    const about = useRequest(own.data ? JSON.stringify([ns, own.data, "about"]) : "", signal => aboutOf(ns, own.data, signal), LIVE_MS);
    const owner = about.data?.labels?.session_id ?? id;
    const audit = useQuery(ns, "session.audit", UUID.test(owner) ? { id: owner } : null, LIVE_MS);
    const count = Number(about.data?.event_count ?? -1);
    // Show the page of the selected event, or else the last page.
    const oldest = about.data?.oldest ?? 1;
    const first = Math.max(oldest, firstOnPage(Math.min(Number(query.event) || count, count) - oldest + 1, PAGE) + oldest - 1);
    const read = useRequest(count >= 0 ? JSON.stringify([ns, own.data, count, first]) : "", signal => eventsOf(ns, own.data, first, signal));
    const { data } = read;
    const goals = audit.data?.goals ?? [];
    const event = data?.events.find((/** @type {any} */ one) => String(one.sequence_number) === query.event);
    const execution = goals.flatMap((/** @type {any} */ one) => one.executions).find((/** @type {any} */ one) => one.id === query.run);
    const tokens = about.data?.tokens;
    const total = tokens ? Number(tokens.in) + Number(tokens.out) : 0;
    const calls = (data?.events ?? []).filter(isMetered).filter((/** @type {any} */ one) => one.metadata.tokens_in || one.metadata.tokens_out).map((/** @type {any} */ one) => ({ ms: one.ms, tokensIn: Number(one.metadata.tokens_in ?? 0), tokensOut: Number(one.metadata.tokens_out ?? 0), cost: Number(one.metadata.cost_usd ?? 0) }));
    const head = html`<h1 class="cut"><span class="faint">${printable(ns)} /</span> ${printable(about.data?.name || own.data || id)}</h1>${audit.data && html`<span class="chip accent">${audit.data.session.status}</span>`}
        <div class="facts">${audit.data && html`<span>${printable(audit.data.user.username ?? "")}</span>`}${about.data && html`<span>${plural(count - oldest + 1, "event")}</span>${Number(about.data.tool_calls) > 0 && html`<span>${plural(Number(about.data.tool_calls), "tool call")}</span>`}${Number(about.data.errors) > 0 && html`<span>${plural(Number(about.data.errors), "error")}</span>`}`}</div>`;
    // An event session need not belong to a goal session.
    const failed = [own, about, read, ...(own.data === "" ? [audit] : [])].find(response => response.problem);
    return html`<${Layout} title=${`Session ${own.data || id}`} head=${head} tools=${about.data && html`<a class="button" href=${href("conversation", { ns, id: own.data })}>View as conversation</a>`} link=${href("session", { ...query, ns, id })} words=${own.data ? ["session events", [own.data]] : ["session replay", [id]]}>
        <div class=${`session ${goals.length > 0 ? "with-goals" : ""}`}>
            ${goals.length > 0 && html`<${Goals} goals=${goals} chosen=${query.run ?? ""} />`}
            <div class="middle">${tokens && calls.length > 0 && html`<section class="card took"><div class="row"><span><b class="number">${total.toLocaleString("en")}</b> <span class="soft">tokens</span></span><span><b class="number">${totalCost(tokens) || "no recorded"}</b> ${!tokens.unpriced_calls && html`<span class="soft">cost</span>`}</span><span class="grow" /><span class="faint"><i class="sample in" />in</span><span class="faint"><i class="sample out" />out</span><span class="faint"><i class="sample cost" />cost</span></div>
                    <${Chart} calls=${calls} start=${data.events[0].ms} end=${data.events.at(-1).ms} chosen=${event?.ms} /></section>`}
                ${data ? html`<${Events} ...${{ data, query, count, oldest, begun: about.data?.begun }} />` : failed ? html`<${ErrorState} response=${failed} />` : own.isCurrent && !own.data ? html`<${Empty}>No event session has this id as its <code class="mono">session_id</code> label.<//>` : html`<${Loading} />`}</div>
            ${event ? html`<${EventDetail} ns=${ns} event=${event} agent=${about.data?.labels?.agent} spent=${data.first === 1 ? spentUntil(data.events, event) : ""} />` : execution ? html`<${RunDetail} ns=${ns} execution=${execution} />` : html`<section class="card panel detail"><${Empty}>Select an event: <kbd>j</kbd> <kbd>k</kbd><//></section>`}
        </div><//>`;
}
