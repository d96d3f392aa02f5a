/** The panel of one key: its value, its diff and its versions. */
import { count } from "../diff.js";
import { READ_BYTES_MAX, valueStart } from "../history.js";
import { now, useCall, useKeys, useRequest } from "../hooks.js";
import { briefStart, printable } from "../json.js";
import { zone } from "../preferences.js";
import { route, setQuery } from "../router.js";
import { shell } from "../shell.js";
import { bytes, dateTime } from "../time.js";
import { html, useMemo, useState } from "../vendor/preact.js";
import { CopyButton } from "./copy.js";
import { labelsOf } from "./provenance.js";
import { Empty, Loaded, hasData } from "./states.js";
import { Lines, Value, ValueStart } from "./value.js";

/** @typedef {import("../history.js").AgentRef} AgentRef */
/** @typedef {import("../history.js").KeyAtCommit} KeyAtCommit */

/** Versions per page. */
const PAGE = 50;

const VIEWS = { diff: "Diff", value: "Value", versions: "Versions" };

/** @param {{ mark: import("../diff.js").Mark }} props */
function Changes({ mark }) {
    const { added, removed, replaced } = useMemo(() => count(mark), [mark]);
    return html`${replaced > 0 && html`<span class="chip past">${replaced} replaced</span>`}${added > 0 && html`<span class="chip plus">${added} added</span>`}${removed > 0 && html`<span class="chip minus">${removed} removed</span>`}`;
}

/** @param {KeyAtCommit} found */
function versionsOf({ state, beforeVersion }) {
    const after = state.exists ? `v${state.version}` : "deleted";
    return state.version === 0 ? "" : beforeVersion > 0 && beforeVersion !== state.version ? `v${beforeVersion} → ${after}` : after;
}

/**
 * @param {object} props
 * @param {AgentRef} props.who
 * @param {string} props.name
 * @param {import("../hooks.js").RequestState} props.response the result of keyAt
 * @param {string} props.view
 * @param {number} props.at
 */
export function Key({ who, name, response, view, at }) {
    /** @type {KeyAtCommit | undefined} */
    const found = hasData(response) ? response.data : undefined;
    useKeys({
        d: { description: "switch between diff and value", run: () => setQuery({ view: view === "diff" ? "value" : undefined }, false) },
        v: { description: "show the key's versions", run: () => setQuery({ view: "versions" }, false) },
    });
    return html`<section class="card panel value">
        <header><h2 class="mono whole">${printable(name)}</h2>${found && html`<span class="soft number">${versionsOf(found)}</span>`}${found && found.state.bytes > READ_BYTES_MAX && html`<span class="soft">${bytes(found.state.bytes)}</span>`}
            ${view === "diff" && found?.mark && html`<${Changes} mark=${found.mark} />`}<span class="grow" />
            ${found?.state.json && html`<${CopyButton} text=${found.state.json}>Copy value<//>`}
            <span class="segments" role="group" aria-label="View">${Object.entries(VIEWS).map(([id, title]) => html`<button aria-pressed=${view === id} onClick=${() => setQuery({ view: id === "diff" ? undefined : id }, false)}>${title}</button>`)}</span></header>
        ${view === "versions" ? html`<${Versions} key=${JSON.stringify([who, name, route.value.query.timeline, route.value.query.at])} who=${who} name=${name} at=${at} />` : html`<${Loaded} response=${response}>${(/** @type {KeyAtCommit} */ data) => html`<${Content} found=${data} who=${who} name=${name} isDiff=${view === "diff"} at=${at} />`}<//>`}
    </section>`;
}

/** @param {{ found: KeyAtCommit, who: AgentRef, name: string, isDiff: boolean, at: number }} props */
function Content({ found, who, name, isDiff, at }) {
    const { state, before, beforeVersion, mark, isChangedInRange } = found;
    const when = state.commitTs.toLocaleString("en");
    if (!state.exists && !(isDiff && mark)) {
        return html`<${Empty}>${state.version > 0 ? `This key was deleted or expired at commit ${when}. Its earlier versions are under Versions.` : "This key had no value at this commit."}<//>`;
    }
    if (isDiff && mark) {
        const isCompared = route.value.query.from !== undefined;
        return html`${!isChangedInRange && before && html`<div class="note">Not changed ${isCompared ? "between the two commits" : "by the agent's last commit"}. Showing the changes of version ${state.version}, from commit ${when}.</div>`}${!before && beforeVersion > 0 && html`<div class="note">Retention has erased version ${beforeVersion}. Showing all of version ${state.version}.</div>`}<${Lines} mark=${mark} isFolded=${true} />`;
    }
    return state.json ? html`<${Value} text=${state.json} />` : html`<${Large} who=${who} name=${name} state=${state} at=${at} />`;
}

/**
 * Shows the start of an oversized value and the command that downloads it.
 *
 * @param {{ who: AgentRef, name: string, state: import("../history.js").KeyState, at: number }} props
 */
function Large({ who, name, state, at }) {
    const response = useRequest(JSON.stringify([who, name, at]), signal => valueStart(who, name, at, signal));
    const text = shell(...wordsOfWhole(who.agent, name, state.version));
    return html`<div class="note row">Showing the start of the value. All ${bytes(state.bytes)}: <code class="cut">${text}</code> <${CopyButton} text=${text} /></div>
        <${Loaded} response=${response}>${(/** @type {string} */ start) => html`<${ValueStart} text=${start} />`}<//>`;
}

/**
 * Returns the command that saves a version to a file.
 *
 * @param {string} agent
 * @param {string} key
 * @param {number} version
 * @returns {import("../command.js").Command}
 */
export function wordsOfWhole(agent, key, version) {
    const output = `${key.replace(/[^\w.-]+/g, "-").replace(/^[-.]+/, "").slice(0, 80) || "value"}.json`;
    return ["get", [agent, key], { version, output }];
}

/**
 * Lists the versions up to a commit, newest first, each with its author and a restore command.
 *
 * @param {{ who: AgentRef, name: string, at: number }} props
 */
function Versions({ who, name, at }) {
    const [token, setToken] = useState("");
    // Restoring a system key could make a used approval or a lease token valid again.
    const isSystem = who.agent.startsWith("@");
    const response = useCall("versions", { namespace: who.ns, agentId: who.agent, key: name, pageSize: PAGE, values: true, pageToken: token, options: { format: "VALUE_FORMAT_START", commitTs: String(at) } });
    return html`<${Loaded} response=${response}>${(/** @type {any} */ data) => html`<div class="scroll"><table class="versions"><tbody>${data.versions.map((/** @type {any} */ version, /** @type {number} */ index) => html`<tr aria-current=${Number(version.commitTs) === at ? "true" : undefined}>
            <td class="mono">v${version.version}</td>
            <td><button class="link number" onClick=${() => setQuery({ at: version.commitTs, view: undefined })}>${dateTime(Number(version.wallTimeMs), zone.value, now.value)}</button></td>
            <td class="soft cut">${printable(version.origin.actor)} ${labelsOf(version)}</td>
            <td class="mono cut">${version.exists ? briefStart(version, 120) : html`<span class="faint">${version.txnId === `expiry-${version.commitTs}` ? "expired" : "deleted"}</span>`}</td>
            <td>${!isSystem && version.exists && (token || route.value.query.at || index > 0) && html`<${CopyButton} text=${shell("revert", [who.agent, name], { "to-version": version.version })}>Copy restore command<//>`}</td></tr>`)}</tbody></table>${data.versions.length === 0 && html`<${Empty}>No older versions are retained.<//>`}
        ${(token || data.nextPageToken) && html`<div class="steps">${token && html`<button class="button" onClick=${() => setToken("")}>Newest</button>`}<button class="button" disabled=${!data.nextPageToken} onClick=${() => setToken(data.nextPageToken)}>Older</button></div>`}</div>`}<//>`;
}
