/** A live feed of the commits to a namespace or an agent, with earlier commits on demand. */
import { ApiError, backoffMs, commits, stream } from "../api.js";
import { Name, Namespaces } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { List } from "../components/list.js";
import { Empty, ErrorState, Loading } from "../components/states.js";
import { REFUSED, useKeys } from "../hooks.js";
import { briefStart } from "../json.js";
import { filledPage, newestRows } from "../paging.js";
import { zone } from "../preferences.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { stamp } from "../time.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";

const ROW_PX = 25;

/** The approximate number of rows kept; the oldest are dropped. */
const ROWS_MAX = 2_000;

/** Incoming rows are rendered in batches at this interval. */
const DRAW_MS = 150;

/** The page size for earlier commits. */
const BEFORE = 100;

/**
 * The state of the feed.
 *
 * @typedef {object} State
 * @property {number} mark the last commit that the node reported
 * @property {number} before the newest commit that was not examined; 0 if there is none
 * @property {ApiError | null} problem
 * @property {number} retryAt
 * @property {string} skipped
 */

/** @type {State} */
const INITIAL_STATE = { mark: 0, before: 0, problem: null, retryAt: 0, skipped: "" };

/**
 * Loads the latest commits, then follows new ones until aborted, unless `until` is set. Resumes after a lost connection.
 *
 * @param {{ request: any, showsSystem: boolean, until: string | undefined, next: string | undefined }} what next = the commit to resume at
 * @param {AbortSignal} signal
 * @param {(rows: any[]) => void} add
 * @param {(state: Partial<State>, next?: string) => void} onState also receives the commit to resume at
 */
async function follow({ request, showsSystem, until, next }, signal, add, onState) {
    for (let retries = 0; !signal.aborted; ) {
        try {
            if (next === undefined) {
                const last = await latest(request, showsSystem, until, signal);
                add(last.rows);
                next = last.newest ? String(last.newest + 1) : undefined;
                onState({ before: last.before, problem: null, ...(until && { mark: Number(until) }) }, next);
            }
            if (until) {
                return;
            }
            for await (const { event, progressTs } of stream("watch", { ...request, startTs: next }, signal)) {
                retries = 0;
                const at = Number(event?.commitTs ?? progressTs);
                next = String(event && event.partOf !== "0" ? at : at + 1);
                if (event) {
                    add(rowsOf(event, showsSystem));
                }
                onState({ mark: at, problem: null }, next);
            }
        } catch (e) {
            if (signal.aborted) {
                return;
            }
            const problem = e instanceof ApiError ? e : new ApiError("FAULT", String(e));
            if (problem.kind === "RENEWED") {
                continue;
            }
            const { resume_ts: resume, oldest_commit_ts: oldest, retry_after_ms: wait } = problem.details;
            const isLast = REFUSED.test(problem.kind);
            const further = until ? undefined : (resume ?? oldest);
            const pause = Number(further ?? 0) > Number(next ?? 0) ? 0 : Number(wait) || backoffMs(retries++);
            onState({ problem, retryAt: isLast ? 0 : Date.now() + pause, ...(oldest && !until && { skipped: `commits before ${oldest} were erased by retention; continuing from there` }) });
            next = further ?? next;
            if (isLast) {
                return;
            }
            await new Promise(done => {
                setTimeout(done, pause);
            });
        }
    }
}

/**
 * Returns the rows of the last commits up to `until`, oldest first, skipping pages without a visible row.
 *
 * @param {any} request
 * @param {boolean} showsSystem
 * @param {string | undefined} until undefined for the latest commit
 * @param {AbortSignal} signal
 */
async function latest({ namespace, agentId, filter }, showsSystem, until, signal) {
    let newest = 0;
    const asked = { namespace, agentId, allAgents: !agentId, filter, reverse: true, limit: String(BEFORE) };
    const page = await filledPage(async endTs => {
        const events = await commits({ ...asked, ...(endTs && { endTs }) }, signal);
        signal.throwIfAborted();
        newest ||= Number(events[0]?.commitTs ?? 0);
        const end = Number(events.at(-1)?.commitTs ?? 0) - 1;
        // The parts of a large commit are already in order.
        const inOrder = events.toSorted((one, other) => Number(one.commitTs) - Number(other.commitTs));
        return { items: inOrder.flatMap(event => rowsOf(event, showsSystem)), next: events.length >= BEFORE && end > 0 ? String(end) : null };
    }, until);
    return { rows: page.items, newest, before: Number(page.next ?? 0) };
}

/**
 * Returns one row per write of a commit. System agents are omitted unless requested.
 *
 * @param {any} event
 * @param {boolean} showsSystem
 * @returns {any[]}
 */
function rowsOf(event, showsSystem) {
    const rows = event.operations
        .filter((/** @type {any} */ operation) => showsSystem || !(operation.agentId || event.agentId).startsWith("@"))
        .map((/** @type {any} */ operation, /** @type {number} */ index) => {
            const isPut = operation.start !== undefined;
            return {
                id: `${event.commitTs}/${operation.agentId}/${operation.key}/${index}`,
                agent: operation.agentId || event.agentId,
                key: operation.key,
                at: event.commitTs,
                ms: Number(event.wallTimeMs),
                isPut,
                what: isPut ? briefStart(operation, 160) : operation.expired ? "expired" : "deleted",
                version: operation.version,
            };
        });
    // A substring can keep the whole response in memory; a clone does not.
    return structuredClone(rows);
}

/** @param {{ row: any, ns: string }} props */
function Row({ row, ns }) {
    const { agent, key, at, ms, isPut, what, version } = row;
    return html`<a class="event live" role="listitem" href=${href("agent", { ns, agent, key, at })}>
        <span class="at mono">${stamp(ms, zone.value, Date.now())}</span><span class=${`lane ${isPut ? "put" : "del"}`} />
        <${Name} name=${agent} /><${Name} name=${key} />
        <span class="what mono cut">${what}</span>
        <span class="many number">v${version}</span></a>`;
}

/**
 * Explains an empty feed.
 *
 * @param {string | undefined} until
 * @param {number} before the newest commit that was not examined
 */
function nothing(until, before) {
    if (before > 0) {
        return `No matching commits after commit ${before.toLocaleString("en")}${until ? " up to this point" : ""}. Select “Earlier” to search further back.`;
    }
    return until
        ? "No matching commits up to this point."
        : "No matching commits yet. New ones appear here as they happen.";
}

/** @param {{ query: Record<string, string> }} props */
export function Live({ query }) {
    const ns = namespaceOf(query);
    const { agent = "", prefix = "", kind = "", until } = query;
    const [rows, setRows] = useState(/** @type {any[]} */ ([]));
    const [state, setState] = useState(INITIAL_STATE);
    const [isPaused, setPaused] = useState(false);
    const [newer, setNewer] = useState(0);
    const paused = useRef(false);
    paused.current = isPaused;
    const showsSystem = Boolean(query.kept) || agent.startsWith("@");
    const request = { namespace: ns, agentId: agent, format: "VALUE_FORMAT_START", filter: { keyPrefix: prefix, ...(kind && { kind: `OPERATION_KIND_${kind.toUpperCase()}` }) } };
    useEffect(() => {
        /** @type {AbortController | null} */
        let running = null;
        /** @type {string | undefined} */
        let next;
        /** @type {any[]} */
        let waiting = [];
        let seen = 0;
        const draw = () => {
            if (waiting.length > 0 && !paused.current) {
                const fresh = waiting;
                waiting = [];
                seen = 0;
                setRows(all => newestRows([...all, ...fresh], ROWS_MAX));
            }
            setNewer(seen);
        };
        const add = (/** @type {any[]} */ more) => {
            waiting = newestRows([...waiting, ...more], ROWS_MAX);
            seen = paused.current ? seen + more.length : 0;
        };
        // A hidden tab holds no stream; once visible, it resumes after the last commit that it has.
        const onVisibility = () => {
            if (document.hidden) {
                running?.abort();
                running = null;
            } else if (!running) {
                running = new AbortController();
                follow({ request, showsSystem, until, next }, running.signal, add, (more, at) => {
                    next = at ?? next;
                    setState(was => ({ ...was, ...more }));
                    if (more.before !== undefined) {
                        draw();
                    }
                });
            }
        };
        setRows([]);
        setState(INITIAL_STATE);
        setPaused(false);
        onVisibility();
        const timer = setInterval(draw, DRAW_MS);
        document.addEventListener("visibilitychange", onVisibility);
        return () => {
            running?.abort();
            clearInterval(timer);
            document.removeEventListener("visibilitychange", onVisibility);
        };
    }, [ns, query.timeline, agent, prefix, kind, query.kept, until]);
    // The oldest rows may have been dropped since the page was opened.
    const earlier = rows.length < ROWS_MAX ? state.before : Number(rows[0].at) - 1;
    const pause = () => setPaused(!isPaused);
    useKeys({ " ": { description: "pause or resume", run: pause } });
    const set = (/** @type {string} */ name) => (/** @type {any} */ event) => setQuery({ [name]: event.currentTarget.value }, false);
    const head = html`<h1>${until ? "Commits" : "Live"}</h1><${Namespaces} value=${ns} />
        <label class="pick"><span class="faint">Agent</span><input class="filter" value=${agent} placeholder="all" onChange=${set("agent")} /></label>
        <label class="pick"><span class="faint">Keys</span><input class="filter" value=${prefix} placeholder="all" onChange=${set("prefix")} /></label>
        <label class="pick"><span class="faint">Operation</span><select value=${kind} onChange=${set("kind")}>${["", "put", "delete", "expiry"].map(name => html`<option value=${name} selected=${name === kind}>${name || "all"}</option>`)}</select></label>`;
    const keep = () => setQuery({ kept: query.kept ? undefined : "yes" }, false);
    const words = until
        ? ["replay", [agent], { "all-agents": !agent, prefix, kind, "end-ts": until, reverse: true, limit: BEFORE }]
        : ["watch", [agent], { prefix, kind }];
    const isBegun = state.mark > 0 || rows.length > 0;
    const text = until ? `until commit ${Number(until).toLocaleString("en")}` : isPaused ? `paused, ${newer.toLocaleString("en")} newer` : state.problem ? "not connected" : !isBegun ? "connecting" : `live, up to ${state.mark.toLocaleString("en")}`;
    return html`<${Layout} title=${until ? "Commits" : "Live"} head=${head} words=${words}>
        <section class="card panel"><header><span class=${`chip ${isPaused || until ? "past" : state.problem ? "minus" : "plus"}`}><span class="dot" />${text}</span><span class="soft">${state.skipped}</span><span class="grow" /><label class="check"><input type="checkbox" checked=${Boolean(query.kept)} onChange=${keep} /> Show system agents</label><button class="button" disabled=${earlier <= 0} onClick=${() => setQuery({ until: earlier })}>Earlier</button>${until ? html`<button class="button" onClick=${() => setQuery({ until: undefined })}>Back to now</button>` : html`<button class="button" onClick=${pause}>${isPaused ? "Resume" : "Pause"}</button>`}</header>
            ${state.problem && html`<${ErrorState} response=${{ problem: state.problem, retryAt: state.retryAt, retry: () => location.reload() }} />`}
            ${rows.length === 0 && !state.problem && (isBegun ? html`<${Empty}>${nothing(until, state.before)}<//>` : html`<${Loading} />`)}
            <${List} kind="events" label="Commits" count=${rows.length} height=${ROW_PX} isAtEnd=${!isPaused} row=${(/** @type {number} */ at) => html`<${Row} key=${rows[at].id} row=${rows[at]} ns=${ns} />`} /></section><//>`;
}
