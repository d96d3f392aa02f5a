/** The page of one agent: its keys at a commit, their changes, and their provenance. */
import { Key, wordsOfWhole } from "../components/key.js";
import { Keys, rowsOf } from "../components/keys.js";
import { Layout } from "../components/layout.js";
import { Provenance } from "../components/provenance.js";
import { Empty, ErrorState, Loading, hasData } from "../components/states.js";
import { TimeBar } from "../components/timebar.js";
import { threadsAmong } from "../conversations/threads.js";
import { commitOf } from "../explain.js";
import { READ_BYTES_MAX, changesBetween, keyAt, keysAt, lastCommit } from "../history.js";
import { WAIT, now, useActivity, useKeys, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { ago, commitsOf, plural } from "../time.js";
import { html, useMemo, useRef, useState } from "../vendor/preact.js";

const LIVE_MS = 5_000;

/** Further keys must be found by prefix. */
const PAGES_MAX = 25;

/** @type {Map<string, import("../history.js").Change>} */
const NONE = new Map();

/** @type {Awaited<ReturnType<typeof keysAt>>} */
const NO_KEYS = { items: [], hasMore: false };

/** @typedef {import("../history.js").AgentRef} AgentRef */

/**
 * Loads the selected commit and its changes, compared with an earlier commit if one is selected.
 *
 * @param {AgentRef} who
 * @param {Record<string, string>} query
 * @param {{ at?: number, from?: number } | null} preview the position of the time bar during a drag
 */
function usePast(who, query, preview) {
    const at = preview?.at ?? (query.at ? Number(query.at) : undefined);
    const from = preview?.from ?? (query.from ? Number(query.from) : undefined);
    const last = useRequest(JSON.stringify([who, at]), signal => lastCommit(who, at, signal), at === undefined ? LIVE_MS : 0);
    const shownAt = at ?? last.data?.commitTs ?? 0;
    const compared = useRequest(from !== undefined && shownAt ? JSON.stringify([who, from, shownAt]) : "", signal => changesBetween(who, Number(from), shownAt, signal));
    const changed = from === undefined ? last : compared;
    const changes = changed.data?.changes ?? NONE;
    const isKnown = changed.isCurrent;
    return { at, from, last, shownAt, changed, changes, isKnown };
}

/**
 * Returns the latest commit seen, which triggers a refresh of the time bar.
 *
 * @param {number | undefined} at
 * @param {import("../hooks.js").RequestState} last
 */
function useNewest(at, last) {
    const newest = useRef(0);
    if (at === undefined && last.data) {
        newest.current = last.data.commitTs;
    }
    return newest.current;
}

/** @param {{ query: Record<string, string> }} props */
export function Agent({ query }) {
    const who = { ns: namespaceOf(query), agent: query.agent ?? "" };
    const [preview, setPreview] = useState(/** @type {{ at?: number, from?: number } | null} */ (null));
    const { prefix = "" } = query;
    const [pages, setPages] = useState(1);
    const { at, from, last, shownAt, changed, changes, isKnown } = usePast(who, query, preview);
    const newest = useNewest(at, last);
    const keys = useRequest(shownAt ? JSON.stringify([who, shownAt, prefix, pages]) : "", signal => keysAt(who, shownAt, { prefix, pages }, signal));
    const rows = useMemo(() => rowsOf(keys.data ?? NO_KEYS, changes, prefix), [keys.data, changes, prefix]);
    const name = query.key ?? (rows.find(row => row.sign) ?? rows[0])?.name ?? "";
    const requestKey = isKnown && (query.key || keys.data) ? JSON.stringify([who, shownAt, from, name]) : WAIT;
    const key = useRequest(name && requestKey, signal => keyAt(who, name, shownAt, changes.get(name), signal));
    // While another key loads, this still describes the previous one.
    const shown = { name: key.data?.name ?? "", version: key.data?.state.version ?? 0 };
    useStepsOfKey(who, shown);
    const thread = useRequest(who.agent && JSON.stringify(who), signal => threadsAmong(who.ns, [who.agent], signal));

    const view = query.view ?? "diff";
    const isNothing = last.isCurrent && !last.data;
    const link = href("agent", { ...query, ns: who.ns, at: query.at ?? (shownAt || undefined), key: name || undefined });
    const words = wordsOf(who, name, view, { prefix, at: query.at ? at : undefined, from, key: key.isCurrent ? key.data : undefined });
    const head = html`<h1 class="cut"><span class="faint">${printable(who.ns)} /</span> ${printable(who.agent)}</h1><${Facts} who=${who} keys=${keys.data} newest=${newest} last=${last.data} at=${query.at} />`;
    const tools = thread.data?.length > 0 && html`<a class="button" href=${href("conversation", { ns: who.ns, agent: who.agent })}>View as conversation</a>`;
    const frame = { title: query.at ? `${who.agent} at commit ${Number(query.at).toLocaleString("en")}` : who.agent, head, tools, words, ...(!isNothing && { link }) };
    if (isNothing && at === undefined) {
        return html`<${Layout} ...${frame}><${Nothing} who=${who} /><//>`;
    }
    const failed = [last, keys, changed].find(response => response.problem && !hasData(response));
    const more = () => keys.data?.hasMore && !keys.isLoading && pages < PAGES_MAX && setPages(pages + 1);
    const subject = shown.version > 0 ? { version: { namespace: who.ns, agentId: who.agent, key: shown.name, version: String(shown.version) } } : null;
    const rail = html`<${TimeBar} ns=${who.ns} agent=${who.agent} at=${query.at ? Number(query.at) : undefined} from=${query.from ? Number(query.from) : undefined} newest=${newest} onDrag=${setPreview} />`;
    if (failed || isNothing || !last.data) {
        return html`<${Layout} ...${frame}>${rail}<section class="card panel">${failed ? html`<${ErrorState} response=${failed} />` : isNothing ? html`<${Empty}>This agent had no writes up to this commit.<//>` : html`<${Loading} />`}</section><//>`;
    }
    const count = isKnown || changes.size > 0 ? `${changes.size}${changed.data?.hasMore ? "+" : ""}` : "";
    return html`<${Layout} ...${frame}>${rail}
        <div class="agent" aria-busy=${[last, keys, changed, key].some(response => response.isStale)}>
            <${Keys} rows=${rows} chosen=${name} filter=${prefix} onFilter=${() => setPages(1)} changed=${count} onEnd=${more} />
            <div class="right">
                ${name ? html`<${Key} who=${who} name=${name} response=${key} view=${view} at=${shownAt} />` : html`<section class="card panel"><${Empty}>Select a key to see its value.<//></section>`}
                <${Provenance} subject=${subject} name=${shown.name} />
            </div>
        </div><//>`;
}

/** @param {{ text: string }} props a number followed by its unit */
function Count({ text }) {
    const [number, ...what] = text.split(" ");
    return html`<span><b class="number">${number}</b> ${what.join(" ")}</span>`;
}

/** @param {{ who: AgentRef, keys: any, newest: number, last: any, at: string | undefined }} props */
function Facts({ who, keys, newest, last, at }) {
    const all = useActivity({ namespace: who.ns, agentId: who.agent }, newest);
    const span = all.data?.spans[0];
    return html`<div class="facts">${keys && last && html`<${Count} text=${plural(keys.items.length, "key", keys.hasMore)} />`}
        ${span && html`<a class="link" title="Show its commits" href=${href("live", { ns: who.ns, agent: who.agent, until: at })}><${Count} text=${commitsOf([span])} /></a><span>last written ${ago(Number(span.lastTimeMs), now.value)}</span>`}</div>`;
}

/**
 * Binds Shift and the arrow keys to the key's previous and next version.
 *
 * @param {AgentRef} who
 * @param {{ name: string, version: number }} shown
 */
function useStepsOfKey({ ns, agent }, { name: key, version }) {
    const step = async (/** @type {number} */ by) => {
        const ref = { namespace: ns, agentId: agent, key, version: String(version + by) };
        const commit = version + by > 0 ? await commitOf({ version: ref }, new AbortController().signal) : null;
        if (commit) {
            setQuery({ at: commit.commitTs, key });
        }
    };
    useKeys({
        "Shift+ArrowLeft": { description: "previous version of the key", run: () => step(-1) },
        "Shift+ArrowRight": { description: "next version of the key", run: () => step(1) },
    });
}

/** @param {{ who: AgentRef }} props */
const Nothing = ({ who }) =>
    html`<${Empty}>There is no agent with this name in ${printable(who.ns)}. <a class="button" href=${href("agents", { ns: who.ns })}>All agents</a><//>`;

/**
 * Returns the shell command that shows the same data.
 *
 * @param {AgentRef} who
 * @param {string} key
 * @param {string} view
 * @param {{ prefix: string, at: number | undefined, from: number | undefined, key: import("../history.js").KeyAtCommit | undefined }} shown
 * @returns {import("../command.js").Command}
 */
function wordsOf({ agent }, key, view, { prefix, at, from, key: found }) {
    if (!key) {
        return ["keys", [agent], { prefix, at }];
    }
    if (view === "versions") {
        return ["history", [agent, key], { at }];
    }
    if (found && !(view === "diff" && found.mark) && found.state.bytes > READ_BYTES_MAX) {
        return wordsOfWhole(agent, key, found.state.version);
    }
    // An erased version cannot be diffed in the shell either.
    if (view === "value" || !found?.mark || !found.before) {
        return ["get", [agent, key], { at }];
    }
    return found.isChangedInRange && from !== undefined
        ? ["diff", [agent, key], { from, to: at }]
        : ["diff", [agent, key], { "from-version": found.beforeVersion, "to-version": found.state.version }];
}
