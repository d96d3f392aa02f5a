/** The layout of every page: navigation, cluster health, the equivalent shell command and keyboard help. */
import { isAlone, silentSince } from "../api.js";
import { command, typed } from "../command.js";
import { isReached } from "../links.js";
import { choose, go, href, place } from "../place.js";
import { caller, signOut, token } from "../token.js";
import { bound, now, useCall, useKeys } from "../use.js";
import { ago, many, moment } from "../time.js";
import { signal } from "../signal.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { Find } from "./find.js";

/** @typedef {import("../command.js").Command} Command */

const PAGES = [
    ["agents", "Agents", ["agents", "agent", "transaction"]],
    ["sessions", "Sessions", ["sessions", "session"]],
    ["live", "Live", ["live"]],
    ["timelines", "Timelines", ["timelines"]],
    ["leases", "Leases", ["leases"]],
    ["approvals", "Approvals", ["approvals"]],
    ["budgets", "Budgets", ["budgets"]],
    ["cluster", "Cluster", ["cluster"]],
];

const MEMBERS_MS = 5_000;

/** The time zone for display. */
export const zone = signal(/** @type {import("../time.js").Zone} */ (localStorage.getItem("zone") === "local" ? "local" : "UTC"));

const theme = signal(localStorage.getItem("theme") ?? "");

/** The latest ListMembersResponse; it provides links to other members when this node stops responding. */
const known = signal(/** @type {{ members: any[], nodeId: string }} */ ({ members: [], nodeId: "" }));

/** Pages that show the data of a timeline. */
const ON_TIMELINES = /^(agents?|sessions?|live)$/;

/** The namespace's timelines other than main, as TimelineInfo messages. */
const timelines = signal(/** @type {any[]} */ ([]));

/** Text that could not be copied because the clipboard is unavailable. */
const toCopy = signal("");

/** Returns the selected namespace. */
export const namespaceOf = (/** @type {Record<string, string>} */ query) => query.ns || "default";

/** @param {string} name */
const other = name => (name === "dark" ? "light" : "dark");

function switchTheme() {
    const isDark = theme.value ? theme.value === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
    theme.value = other(isDark ? "dark" : "light");
    localStorage.setItem("theme", theme.value);
}

function switchZone() {
    zone.value = zone.value === "UTC" ? "local" : "UTC";
    localStorage.setItem("zone", zone.value);
}

/**
 * Copies text. If the clipboard is unavailable, shows the text selected instead.
 *
 * @param {string} text
 * @returns {Promise<boolean>}
 */
export async function copy(text) {
    try {
        await navigator.clipboard.writeText(text);
        return true;
    } catch {
        toCopy.value = text;
        return false;
    }
}

/** @param {{ d: string }} props */
export const Icon = ({ d }) => html`<svg viewBox="0 0 16 16" aria-hidden="true"><path d=${d} /></svg>`;

/** @param {{ text: string, children?: any }} props */
export function CopyButton({ text, children = "Copy" }) {
    const [isDone, setDone] = useState(false);
    const run = async () => {
        setDone(await copy(text));
        setTimeout(() => setDone(false), 1_500);
    };
    return html`<button class="button" onClick=${run}>${isDone ? "Copied" : children}</button>`;
}

/**
 * A code block with a copy button.
 *
 * @param {{ text: string }} props
 */
export const ToType = ({ text }) => html`<div class="box"><div class="tool"><${CopyButton} text=${text} /></div><pre>${text}</pre></div>`;

function Health() {
    const answer = useCall("members", {}, MEMBERS_MS);
    useEffect(() => {
        if (answer.data) {
            known.value = answer.data;
            isAlone.value = !leaderOf(answer.data.members);
        }
    }, [answer.data]);
    const to = href("cluster", { ns: place.value.query.ns });
    if (!answer.data || answer.problem) {
        return html`<a class="health" href=${to}>${answer.problem ? "cluster unknown" : ""}</a>`;
    }
    const all = answer.data.members;
    const well = all.filter(isWell).length;
    const leader = leaderOf(all);
    const state = !leader ? "bad" : well < all.length ? "warn" : "";
    return html`<a class="health" href=${to}>
        <span class=${`dot ${state}`} /><span>${well} of ${many(all.length, "node")}</span>
        <span class="faint number">${leader ? `${leader} leads` : "no leader"}</span>
    </a>`;
}

/**
 * Whether a member responds but runs a release that cannot report its status.
 *
 * @param {any} member a MemberReport
 */
export const isOlder = member => !member.status && /\bUNIMPLEMENTED\b/.test(member.problem);

/** @param {any} member a MemberReport */
export const isWell = member => !member.problem || isOlder(member);

/**
 * Returns the leader's id from its own report, or from another member's if the leader runs an older release.
 *
 * @param {any[]} all MemberReport messages
 * @returns {string} empty if no leader is known
 */
export function leaderOf(all) {
    const said = all.find(member => member.status?.role === "MEMBER_ROLE_LEADER");
    return said?.nodeId ?? all.find(member => member.status?.leaderId)?.status.leaderId ?? "";
}

function Banners() {
    const since = silentSince.value;
    const { members, nodeId } = known.value;
    const addresses = members.map(member => member.httpAddress);
    const others = members.filter(member => member.nodeId !== nodeId && isReached(member.httpAddress, addresses, location.host));
    if (since) {
        return html`<div class="banner bad" role="alert">
            This node has not answered since ${moment(since, zone.value, Date.now())}; what is shown is from then.
            ${others.map(member => html` <a target="_self" href=${`${location.protocol}//${member.httpAddress}/ui/${place.value.page}${location.search}`}>Go on with ${member.nodeId}</a>`)}
        </div>`;
    }
    const applied = members.find(member => member.nodeId === nodeId)?.status?.appliedCommitTs;
    return isAlone.value
        ? html`<div class="banner" role="status">No leader: ${nodeId || "this node"} answers alone${applied && `, as of commit ${Number(applied).toLocaleString("en")}`}. That may be old.</div>`
        : null;
}

/** The timeline selector, shown if there are timelines other than main. */
function OnTimeline() {
    const { ns, timeline } = place.value.query;
    const answer = useCall("timelines", { namespace: ns || "default" });
    const all = answer.data?.timelines ?? [];
    useEffect(() => {
        timelines.value = all;
    }, [answer.data]);
    const numbers = ["", ...all.map((/** @type {any} */ one) => String(one.number))];
    const pick = (/** @type {string | undefined} */ number) => choose({ timeline: number });
    useKeys({ t: { does: "next timeline", run: () => pick(numbers[(numbers.indexOf(timeline ?? "") + 1) % numbers.length]) } });
    return (all.length > 0 || timeline) && html`<label class=${`pick ${timeline ? "branch" : ""}`}><a class="link" href=${href("timelines", { ns })}>Timeline</a>
        <select value=${timeline ?? ""} onChange=${(/** @type {any} */ event) => pick(event.currentTarget.value)}>${numbers.map((number, at) => html`<option value=${number} selected=${number === (timeline ?? "")}>${at ? all[at - 1].name : "main"}</option>`)}</select></label>`;
}

/** Returns the options that pin a command to this cluster, namespace and timeline, overriding the shell's environment. */
function here() {
    const { page, query } = place.value;
    const number = ON_TIMELINES.test(page) ? Number(query.timeline ?? 0) : 0;
    const status = known.value.members.find(member => member.status)?.status;
    const addresses = (status?.members ?? []).map((/** @type {any} */ member) => member.apiAddress);
    const own = status?.members.find((/** @type {any} */ member) => member.nodeId === status.nodeId)?.apiAddress;
    return {
        namespace: namespaceOf(query),
        // "?" is not a valid name: until the name is loaded, the command fails instead of using another timeline.
        timeline: number ? (timelines.value.find(one => one.number === number)?.name ?? "?") : "main",
        // Behind published ports the member's own address is unreachable, so the shell's default is used.
        address: isReached(own, addresses, location.host) ? own : undefined,
    };
}

/** @param {Command} asked */
const wordsOf = ([verb, names, options]) => command(verb, names, { ...options, ...here() });

/** Returns a complete command line. */
export const shell = (/** @type {Command} */ ...asked) => `statehousectl ${typed(wordsOf(asked))}`;

/** @param {{ asked: Command }} props */
function CommandLine({ asked }) {
    const text = shell(...asked);
    useKeys({ c: { does: "copy the command", run: () => copy(text) } });
    return html`<footer class="command">
        <span class="prompt" aria-hidden="true">$</span>
        <code class="grow cut" title=${text}>statehousectl ${wordsOf(asked).map(word => [word.isName ? html`<b>${word.text}</b>` : word.text, " "])}</code>
        <${CopyButton} text=${text} />
    </footer>`;
}

function Selected() {
    const input = useRef(/** @type {any} */ (null));
    useEffect(() => input.current?.select(), [toCopy.value]);
    if (!toCopy.value) {
        return null;
    }
    const close = () => {
        toCopy.value = "";
    };
    return html`<div class="banner" role="dialog" aria-label="Copy">
        <label class="grow">This browser gives pages no clipboard here: press Ctrl+C.
            <input class="mono" readonly value=${toCopy.value} ref=${input} onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === "Escape" && close()} /></label>
        <button class="button" onClick=${close}>Close</button>
    </div>`;
}

function Help({ close = () => {} }) {
    const known = new Map(bound.value.toReversed().flatMap(keys => Object.entries(keys).map(([key, { does }]) => [key, does])));
    const dialog = useRef(/** @type {any} */ (null));
    useEffect(() => dialog.current.showModal(), []);
    return html`<dialog ref=${dialog} onClose=${close} aria-label="Keys">
        <h2>Keys</h2>
        <dl>${[...known].map(([key, does]) => html`<dt><kbd>${key.replace("ArrowLeft", "←").replace("ArrowRight", "→")}</kbd></dt><dd>${does}</dd>`)}</dl>
        <button class="button" autofocus onClick=${() => dialog.current.close()}>Close</button>
    </dialog>`;
}

/**
 * Wraps a page in the layout.
 *
 * @param {object} props
 * @param {string} props.title
 * @param {any} [props.head]
 * @param {Command} [props.words]
 * @param {any} [props.link] the permalink of this view, if it has one
 * @param {any} props.children
 */
export function Frame({ title, head, words, link, children }) {
    const [isHelping, setHelping] = useState(false);
    const ns = place.value.query.ns;
    const address = link ? location.origin + link : "";
    useEffect(() => {
        document.title = title === "Statehouse" ? title : `${title} – Statehouse`;
    }, [title]);
    useEffect(() => {
        document.documentElement.style.colorScheme = theme.value || "light dark";
    }, [theme.value]);
    useKeys({
        "?": { does: "show these keys", run: () => setHelping(true) },
        ...(address && { y: { does: "copy the link to this view", run: () => copy(address) } }),
    });
    return html`<div class="page">
        <header class="top">
            <a class="brand" href=${href("agents", { ns })}><svg viewBox="0 0 20 20" aria-hidden="true"><path d="M2.5 7 10 2.5 17.5 7M3.5 10.4h13M3.5 13.9h8.5M3.5 17.4h13" /></svg>Statehouse</a>
            <nav aria-label="Pages">${PAGES.map(([page, name, own]) => html`<a href=${href(String(page), { ns })} aria-current=${own.includes(place.value.page) ? "page" : undefined}>${name}</a>`)}</nav>
            <${Find} />
            <${Health} />
            <button class="icon" onClick=${switchZone} title="Times in UTC, or local">${zone.value === "UTC" ? "UTC" : "local"}</button>
            <button class="icon" onClick=${switchTheme} aria-label="Light or dark"><svg viewBox="0 0 16 16" aria-hidden="true"><circle cx="8" cy="8" r="5" /><path class="full" d="M8 3a5 5 0 0 1 0 10z" /></svg></button>
            <button class="icon" onClick=${() => setHelping(true)} aria-label="Keys">?</button>
            ${caller.value?.asksForTokens === false && html`<a class="icon" href=${href("cluster", { ns })} aria-label="No tokens are asked for" title="This node asks for no tokens: everybody who reaches this port sees everything"><${Icon} d="M4 7.5h8v5.5H4zM5.7 7.5V5a2.3 2.3 0 0 1 4.5-.7" /></a>`}
            ${token.value && html`<button class="icon" onClick=${signOut} title=${`Signed in as ${caller.value?.token?.name ?? "unknown"}`}>Sign out</button>`}
        </header>
        <${Banners} />
        ${(head || address) &&
        html`<div class="head">${head}${ON_TIMELINES.test(place.value.page) && html`<${OnTimeline} />`}<span class="grow" />${address && html`<${CopyButton} text=${address}><${Icon} d="M7 9.2a2.6 2.6 0 0 0 3.7 0l2-2a2.6 2.6 0 0 0-3.7-3.7l-.8.8M9 6.8a2.6 2.6 0 0 0-3.7 0l-2 2A2.6 2.6 0 0 0 7 12.5l.8-.8" />Copy link to this view<//>`}</div>`}
        <main class="main">${children}</main>
        <${Selected} />
        ${words ? html`<${CommandLine} asked=${words} />` : html`<footer />`}
        ${isHelping && html`<${Help} close=${() => setHelping(false)} />`}
    </div>`;
}

/**
 * The namespace selector, which lists the namespaces that the token can read.
 *
 * @param {{ value: string }} props
 */
export function Namespaces({ value }) {
    const answer = useCall("namespaces", {});
    const known = [...new Set([value, ...(answer.data?.namespaces ?? [])])].sort();
    const pick = (/** @type {any} */ event) => go(href(place.value.page, { ns: event.currentTarget.value }));
    return html`<label class="pick"><span class="faint">Namespace</span>
        <select value=${value} onChange=${pick}>${known.map(name => html`<option value=${name} selected=${name === value}>${name}</option>`)}</select></label>`;
}

/**
 * Shows a relative time in a single unit.
 *
 * @param {{ ms: number }} props
 */
export const Ago = ({ ms }) => html`<time datetime=${new Date(ms).toISOString()} title=${new Date(ms).toISOString()}>${ago(ms, now.value, true)}</time>`;
