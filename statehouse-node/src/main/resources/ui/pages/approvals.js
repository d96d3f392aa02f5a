/** The queue of approval requests. */
import { query as agentQuery } from "../api.js";
import { Ago, Namespaces } from "../components/controls.js";
import { CodeBlock, CopyButton } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { Pages } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { Box, isShownWhole } from "../components/value.js";
import { now, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { filledPage } from "../paging.js";
import { namespaceOf, setQuery } from "../router.js";
import { shell } from "../shell.js";
import { duration, plural } from "../time.js";
import { aheadMs, caller } from "../token.js";
import { html } from "../vendor/preact.js";

const PAGE = 20;
const LIVE_MS = 3_000;

const CHIPS = { pending: "past", approved: "plus", refused: "minus", used: "accent", expired: "" };

/**
 * Lists requests after a cursor, skipping pages that hold only decided or expired ones.
 *
 * @param {string} ns
 * @param {string} status
 * @param {string | undefined} after
 * @param {AbortSignal} signal
 */
const listed = (ns, status, after, signal) =>
    filledPage(async from => {
        const { approvals, next } = await agentQuery(ns, "approval.list", { status, limit: PAGE, ...(from && { after: from }) }, signal);
        return { items: approvals, next };
    }, after);

/**
 * Returns the command that decides. Its digest binds the decision to the arguments shown.
 *
 * @param {any} approval
 * @param {"approve" | "refuse"} decision
 */
function deciding({ id, digest }, decision) {
    // Without tokens, the node cannot identify the approver.
    const by = caller.value?.asksForTokens === false ? ' --by "$USER"' : "";
    return shell(`approval decide${by}`, [id], { [decision]: true, digest });
}

/** @param {{ decision: any }} props */
const Decided = ({ decision }) =>
    html`<p class="soft">${decision.decision} by ${printable(decision.by)}${decision.token && decision.token !== decision.by ? ` (token ${printable(decision.token)})` : ""} <${Ago} ms=${Date.parse(decision.at)} />${decision.reason && `: ${printable(decision.reason)}`}</p>`;

/**
 * Shows where a request was made. All timelines share one queue, so a request from a timeline is marked.
 *
 * @param {{ timeline?: string | null, session?: string | null }} props
 */
const Source = ({ timeline, session }) =>
    html`${timeline && timeline !== "main" && html`<p><span class="chip accent">on timeline ${printable(timeline)}</span></p>`}${session && html`<p class="soft">Session <span class="mono whole">${printable(session)}</span></p>`}`;

/** @param {{ approval: any }} props */
function Approval({ approval }) {
    const { id, status, action, requester, reason, decision } = approval;
    const left = Date.parse(approval.expires_at) - now.value - aheadMs.value;
    const isOpen = status === "pending" || status === "approved";
    // An operator must see all arguments before approving.
    const approving = isShownWhole(approval.arguments)
        ? html`<${CopyButton} text=${deciding(approval, "approve")}>Copy the command that approves<//>`
        : html`<${CopyButton} text=${shell("approval show", [id])}>Copy the command that shows all arguments<//>`;
    return html`<section class="card panel"><header><h2 class="mono whole">${printable(action)}</h2><span class=${`chip ${CHIPS[/** @type {keyof typeof CHIPS} */ (status)]}`}>${status === "pending" ? "waits" : status}</span><span class="soft cut">${printable(id)}</span>
            <span class="grow" />${isOpen && html`<span class="soft">${left > 0 ? `expires in ${duration(left)}` : "expiring"}</span>`}</header>
        <div class="ask"><p>${requester ? printable(requester) : "An agent"} asked <${Ago} ms=${Date.parse(approval.requested_at)} />${reason && `: ${printable(reason)}`}</p>
            <${Source} timeline=${approval.timeline} session=${approval.session} />
            <${Box} text=${approval.arguments} name=${action} />
            ${decision && html`<${Decided} decision=${decision} />`}
            ${isOpen && html`<div class="steps">${status === "pending" && approving}<${CopyButton} text=${deciding(approval, "refuse")}>${status === "pending" ? "Copy the command that refuses" : "Copy the command that withdraws it"}<//></div>`}</div></section>`;
}

/** @param {{ ns: string }} props */
const First = ({ ns }) => html`<${Empty}><p>No agent waits for a decision in ${printable(ns)}. This asks for one, as an agent does:</p>
    <${CodeBlock} text=${shell("approval request", ["buy", '{"item": "S-40", "pieces": 200}'], { id: "order-7" })} /><//>`;

/**
 * @param {number} count
 * @param {boolean} hasMore
 * @param {string} status
 */
function counted(count, hasMore, status) {
    if (count === 0 && hasMore) {
        return "The requests that were looked at are decided or have expired; “Next” looks further";
    }
    return `${plural(count, "request", hasMore)}${status === "pending" ? " to decide. An operator of the namespace does, by a command" : ""}`;
}

/** @param {{ query: Record<string, string> }} props */
export function Approvals({ query }) {
    const ns = namespaceOf(query);
    const status = query.status === "all" ? "all" : "pending";
    const response = useRequest(JSON.stringify([ns, status, query.after]), signal => listed(ns, status, query.after, signal), LIVE_MS);
    const head = html`<h1>Approvals</h1><${Namespaces} value=${ns} />
        <span class="segments" role="group" aria-label="Which">${[["pending", "Waiting"], ["all", "All"]].map(([name, title]) => html`<button aria-pressed=${status === name} onClick=${() => setQuery({ status: name === "all" ? name : undefined, after: undefined }, false)}>${title}</button>`)}</span>`;
    return html`<${Layout} title="Approvals" head=${head} words=${["approval list", [], { all: status === "all" }]}><div class="column">
        <${Loaded} response=${response}>${(/** @type {any} */ { items, next }) =>
            items.length === 0 && !next && !query.after
                ? html`<${First} ns=${ns} />`
                : html`<p class="soft">${counted(items.length, Boolean(next), status)}.</p>
                    ${items.map((/** @type {any} */ approval) => html`<${Approval} key=${approval.id} approval=${approval} />`)}<${Pages} next=${next} />`}<//></div><//>`;
}
