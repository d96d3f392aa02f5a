/** Loading, empty and error states. */
import { ApiError, isLeaderless, isSignedOut, mayLackLeader, signOut, unreachableSince } from "../api.js";
import { now } from "../hooks.js";
import { setQuery } from "../router.js";
import { caller, issuer, personOf, token } from "../token.js";
import { html } from "../vendor/preact.js";
import { CopyButton } from "./copy.js";

/** The state of a module that failed to load, because the node is down or an upgrade changed the asset URLs. */
export const LOAD_FAILURE = { problem: new ApiError("FAULT", "This page could not be loaded. The node is not responding, or was upgraded since the dashboard was opened."), retryAt: 0, retry: () => location.reload() };

/** A skeleton that appears after a short delay. */
export const Loading = () => html`<div class="loading" role="status" aria-label="Loading"><i /><i /><i /></div>`;

/**
 * An empty state.
 *
 * @param {{ children: any }} props
 */
export const Empty = ({ children }) => html`<div class="empty">${children}</div>`;

/** @param {any} token a TokenInfo */
export const grantsOf = token =>
    token.grants
        .map((/** @type {any} */ grant) => `${role(grant.role)}${grant.tools?.length ? ` of ${grant.tools.join(", ")}` : ""} in ${grant.namespace === "*" ? "all namespaces" : grant.namespace}`)
        .join(", ");

const role = (/** @type {string} */ name) => name.replace("ACCESS_ROLE_", "").toLowerCase();

/** Errors whose message is self-explanatory and needs no trace id. */
const EXPLAINED = new Set(["PERMISSION_DENIED", "COMPACTED", "FUTURE_POINT"]);

/** @param {any} problem */
function sentence(problem) {
    const { details, kind, message } = problem;
    const own = caller.value?.token;
    switch (kind) {
        case "PERMISSION_DENIED":
            if (issuer && !details.role) {
                return message;
            }
            return `This requires ${details.role?.toLowerCase() ?? "additional"} access to ${details.namespace ?? "some namespace"}; ${
                own ? `${personOf(own.name) || `your token ${own.name}`} is ${grantsOf(own)}` : "your token does not grant it"
            }.`;
        case "COMPACTED":
            return `History before commit ${Number(details.oldest_commit_ts).toLocaleString("en")} was erased by retention.`;
        case "FUTURE_POINT":
            return `This commit does not exist yet; the latest commit is ${Number(details.latest_commit_ts).toLocaleString("en")}.`;
        case "NOT_READY":
        case "NOT_LEADER":
            if (message.includes("search for sessions timed out")) {
                return "The search timed out. Filter by a rare label, or choose all agents and a shorter period.";
            }
            return isLeaderless.value && mayLackLeader(problem) ? "The cluster has no leader, and this request requires one." : message;
        case "UNREACHABLE":
            return "This node is not responding.";
        default:
            return message;
    }
}

/**
 * Shows an error with the actions that can resolve it.
 *
 * @param {{ response: import("../hooks.js").RequestState }} props
 */
export function ErrorState({ response }) {
    const { problem, retryAt, retry } = response;
    if (!problem) {
        return null;
    }
    const left = Math.max(0, Math.ceil((retryAt - now.value) / 1_000));
    const { kind, details, trace } = problem;
    // The countdown is outside the alert, or a screen reader would announce the alert every second.
    return html`<div class="trouble">
        <p role="alert">${sentence(problem)}</p>
        <div class="steps">
            ${kind === "COMPACTED" && html`<button class="button" onClick=${() => setQuery({ at: details.oldest_commit_ts, from: undefined })}>Go to the oldest commit</button>`}
            ${kind === "FUTURE_POINT" && html`<button class="button" onClick=${() => setQuery({ at: undefined, from: undefined })}>Go to now</button>`}
            ${details.field === "timeline" && html`<button class="button" onClick=${() => setQuery({ timeline: undefined })}>Go to main</button>`}
            ${(kind === "PERMISSION_DENIED" || kind === "UNAUTHENTICATED") &&
            html`<button class="button" onClick=${signInAgain}>${issuer ? "Sign in as someone else" : "Sign in with another token"}</button>`}
            ${retryAt > 0 && html`<span class="faint number">retrying in ${left} s</span>`}
            ${!EXPLAINED.has(kind) && html`<button class="button" onClick=${retry}>Retry now</button>`}
            ${trace && !EXPLAINED.has(kind) && html`<span class="faint mono cut">${kind} · trace ${trace}</span><${CopyButton} text=${`${kind}: ${problem.message} (trace ${trace})`} />`}
        </div>
    </div>`;
}

function signInAgain() {
    if (token.value) {
        signOut();
    }
    isSignedOut.value = true;
}

/**
 * Whether there is data to show. Data stays visible while the node is unreachable, unless the request has changed.
 *
 * @param {import("../hooks.js").RequestState} response
 */
export const hasData = ({ data, problem, isStale }) => data !== undefined && (!problem || (problem.kind === "UNREACHABLE" && !isStale));

/**
 * Renders loaded data, or else the loading or error state. Stale data is dimmed.
 *
 * @param {{ response: import("../hooks.js").RequestState, isLive?: boolean, children: (data: any) => any }} props
 *     isLive = the next response only adds to the data, so it is not dimmed meanwhile
 */
export function Loaded({ response, isLive = false, children }) {
    const isOld = unreachableSince.value > 0 || (response.isStale && !isLive);
    if (hasData(response)) {
        return html`<div class=${`shown ${isOld ? "old" : ""}`}>${children(response.data)}</div>`;
    }
    return response.problem ? html`<${ErrorState} response=${response} />` : html`<${Loading} />`;
}
