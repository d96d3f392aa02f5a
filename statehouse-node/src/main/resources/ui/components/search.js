/** The search box: names by prefix, ids exactly, and points in history by time. Values are not searched. */
import { read } from "../api.js";
import { TEMPORARY, now, useKeys, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { zone } from "../preferences.js";
import { href, navigate, route } from "../router.js";
import { dateTime, parseTime } from "../time.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";

const EACH_MAX = 6;

/**
 * Interprets text as a commit number or a time. Without an agent, the result links to the commits up to that point.
 *
 * @param {string} text
 * @param {string} ns
 * @param {string} agent
 * @param {AbortSignal} signal
 */
async function moments(text, ns, agent, signal) {
    const { page, query } = route.value;
    const to = (/** @type {string} */ at) => (agent ? href("agent", { ...query, at }) : href("live", { ...(page === "live" && query), ns, until: at }));
    if (/^\d{1,15}$/.test(text)) {
        return [{ kind: "commit", name: Number(text).toLocaleString("en"), to: to(text) }];
    }
    const ms = parseTime(text, zone.value, now.value);
    if (ms === undefined) {
        return [];
    }
    const { spans } = await read("activity", { namespace: ns, agentId: agent, end: { wallTimeMs: String(ms) } }, signal);
    return spans.map((/** @type {any} */ span) => ({ kind: "moment", name: dateTime(ms, zone.value, now.value), to: to(span.lastCommitTs) }));
}

/**
 * @param {string} text
 * @param {string} ns
 * @param {string} agent
 * @param {AbortSignal} signal
 */
async function find(text, ns, agent, signal) {
    const [agents, keys, times] = await Promise.all([
        read("agents", { namespace: ns, prefix: text, pageSize: EACH_MAX }, signal),
        agent ? read("keys", { namespace: ns, agentId: agent, prefix: text, pageSize: EACH_MAX }, signal) : { keys: [] },
        moments(text, ns, agent, signal),
    ]).catch(problem => {
        // An id can be opened even if the token may not list anything.
        if (!problem.kind || TEMPORARY.has(problem.kind)) {
            throw problem;
        }
        return [{ agentIds: [] }, { keys: [] }, []];
    });
    return [
        ...agents.agentIds.map((/** @type {string} */ id) => ({ kind: "agent", name: id, to: href("agent", { ns, agent: id }) })),
        ...keys.keys.map((/** @type {string} */ key) => ({ kind: "key", name: key, to: href("agent", { ...route.value.query, key }) })),
        ...times,
        { kind: "transaction with the id", name: text, to: href("transaction", { ns, id: text }) },
        { kind: "session with the id", name: text, to: href("session", { ns, id: text }) },
    ];
}

export function Search() {
    const [text, setText] = useState("");
    const [chosen, setChosen] = useState(0);
    const [isEntered, setEntered] = useState(false);
    const input = useRef(/** @type {any} */ (null));
    const ns = route.value.query.ns || "default";
    const agent = route.value.page === "agent" ? (route.value.query.agent ?? "") : "";
    const response = useRequest(text && JSON.stringify([text, ns, agent]), signal => find(text, ns, agent, signal));
    const found = (text && response.data) || [];
    useKeys({ "/": { description: "find an agent, a key, a time, a session or a transaction", run: () => input.current.focus() } });
    /** @param {any} item */
    const open = item => {
        setText("");
        setEntered(false);
        input.current.blur();
        navigate(item.to);
    };
    // The suggestions may still belong to earlier input.
    useEffect(() => {
        if (isEntered && response.isCurrent) {
            open(found[chosen] ?? found[0]);
        }
    }, [isEntered, response.isCurrent]);
    /** @param {KeyboardEvent} event */
    const key = event => {
        const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
        if (step) {
            event.preventDefault();
            setChosen((chosen + step + found.length) % Math.max(1, found.length));
        } else if (event.key === "Enter") {
            setEntered(true);
        } else if (event.key === "Escape") {
            setText("");
            input.current.blur();
        }
    };
    return html`<div class="find" role="search">
        <svg viewBox="0 0 16 16" aria-hidden="true"><circle cx="7" cy="7" r="4.2" /><path d="m10.2 10.2 3 3" /></svg>
        <input ref=${input} value=${text} placeholder="A name, an id or a time" aria-label="Find by the beginning of a name, by an id, or by a time" role="combobox" aria-expanded=${found.length > 0} aria-controls="found" aria-activedescendant=${found.length > 0 ? `found-${chosen}` : undefined}
            onInput=${(/** @type {any} */ event) => (setChosen(0), setEntered(false), setText(event.currentTarget.value))} onKeyDown=${key} onBlur=${() => setEntered(false)} />
        <kbd>/</kbd>
        ${found.length > 0 &&
        html`<ul id="found" role="listbox">${found.map((/** @type {any} */ item, /** @type {number} */ index) => html`<li role="option" id=${`found-${index}`} aria-selected=${index === chosen} onMouseDown=${(/** @type {Event} */ event) => (event.preventDefault(), open(item))}>
            <span class="mono cut">${printable(item.name)}</span><span class="faint">${item.kind}</span></li>`)}</ul>`}
    </div>`;
}
