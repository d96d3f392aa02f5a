/** Cluster health, with remedies. */
import { Actor } from "../components/action.js";
import { CopyButton } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { Loaded, grantsOf } from "../components/states.js";
import { useCall } from "../hooks.js";
import { printable } from "../json.js";
import { isReachable } from "../links.js";
import { isHealthy, isOlderRelease, leaderOf } from "../members.js";
import { zone } from "../preferences.js";
import { shell } from "../shell.js";
import { bytes, date, digits, duration, plural, stamp } from "../time.js";
import { caller } from "../token.js";
import { html } from "../vendor/preact.js";

const LIVE_MS = 3_000;
const GIB = 2 ** 30;

/** A larger clock offset is reported. */
const CLOCK_MS = 1_000;

/** A larger lag of the archive is shown as a problem, as in the alert rules. */
const ARCHIVE_LAG_MS = 60_000;

/** Matches the problem text of an unreachable member. */
const LOST = /^cannot reach |^no answer within |: UNAVAILABLE\b/;

/** @param {any} member a MemberReport */
function advice(member) {
    if (isOlderRelease(member)) {
        return "responding; its release is too old to report its status";
    }
    return !member.status && LOST.test(member.problem)
        ? `${member.problem}. Start it; if its disk is lost: ${shell("cluster replace", [member.nodeId])}`
        : member.problem;
}

/** @param {{ member: any, lag: string | undefined, here: boolean, isLinked: boolean }} props */
function Row({ member, lag, here, isLinked }) {
    const { status } = member;
    return html`<tr><td><span class=${`dot ${isHealthy(member) ? "" : "bad"}`} /> <b>${member.nodeId}</b>${here && html` <span class="faint">this node</span>`}</td>
        <td>${status ? status.role.replace("MEMBER_ROLE_", "").toLowerCase() : isOlderRelease(member) ? "" : "unreachable"}</td>
        <td class="number">${status ? Number(status.appliedCommitTs).toLocaleString("en") : ""}</td>
        <td class="number">${lag === undefined ? "" : `${Number(lag).toLocaleString("en")} entries`}</td>
        <td>${status?.version ?? ""}</td>
        <td class="mono">${member.httpAddress && (here || !isLinked ? member.httpAddress : html`<a class="link" target="_self" href=${`${location.protocol}//${member.httpAddress}/ui/cluster`}>${member.httpAddress}</a>`)}</td>
        <td class="soft long">${printable(member.problem ? advice(member) : "healthy")}</td>
        <td>${isOperator() && status?.role === "MEMBER_ROLE_FOLLOWER" && html`<${CopyButton} text=${shell("cluster transfer", [member.nodeId])}>Copy transfer command<//>`}</td></tr>`;
}

/** Whether the caller is an operator of all namespaces. */
const isOperator = () =>
    !caller.value?.asksForTokens ||
    caller.value.token?.grants.some((/** @type {any} */ grant) => grant.namespace === "*" && /OPERATOR|ADMIN/.test(grant.role));

function ThisNode() {
    const response = useCall("examine", isOperator() ? {} : null, LIVE_MS);
    if (!isOperator()) {
        return html`<section class="card panel"><header><h2>This node</h2></header><p class="note">Disk, clock and certificates are visible only to an operator of all namespaces.</p></section>`;
    }
    return html`<section class="card panel"><header><h2>This node</h2></header><${Loaded} response=${response}>${(/** @type {any} */ node) => {
        const off = Number(node.clockUnixMillis) - Date.now();
        const total = Number(node.diskTotalBytes);
        return html`<dl class="facts-list">
            <dt>Disk</dt><dd>${total ? `${(Number(node.diskFreeBytes) / GIB).toFixed(1)} of ${(total / GIB).toFixed(1)} GiB free; below ${(Number(node.diskReserveBytes) / GIB).toFixed(1)} GiB only deletes are accepted` : "none; this node runs in memory"}</dd>
            <dt>Clock</dt><dd>${Math.abs(off) < CLOCK_MS ? "in sync with this browser's" : `${duration(Math.abs(off))} ${off > 0 ? "ahead of" : "behind"} this browser's`}</dd>
            ${node.certificates.map((/** @type {any} */ certificate) => html`<dt>${certificate.name}</dt><dd>${Number(certificate.validUntilUnixMillis) ? `valid until ${date(Number(certificate.validUntilUnixMillis), zone.value)}` : "unreadable"}</dd>`)}</dl>`;
    }}<//></section>`;
}

/** @param {{ status: any }} props an ArchiveStatus message */
function ArchiveFacts({ status }) {
    const { location: url, windows, gaps, lastBase, failure } = status;
    if (!url) {
        return html`<p class="note">Continuous backup is off. Set <code class="mono">archive.url</code> on all members to enable it.</p>`;
    }
    const now = Number(status.clockMs);
    const lag = Number(status.lagMs);
    const age = (/** @type {string} */ ms) => `${duration(now - Number(ms))} ago`;
    const point = (/** @type {string} */ commit, /** @type {string} */ ms) => `commit ${digits(commit)} (${stamp(Number(ms), zone.value, now)})`;
    return html`<dl class="facts-list">
        <dt>Location</dt><dd><span class="mono">${printable(url)}</span>${status.encrypted && ", encrypted"}</dd>
        ${failure && html`<dt>Failing</dt><dd class="long"><span class="dot bad" /> ${printable(failure)}</dd>`}
        <dt>Lag</dt><dd><span class=${`dot ${failure || lag > ARCHIVE_LAG_MS ? "bad" : ""}`} /> ${lag ? `${duration(lag)} behind` : "none"}</dd>
        <dt>Restorable</dt><dd>${windows.length ? windows.map((/** @type {any} */ range) => html`<div>${point(range.firstCommitTs, range.firstMs)} to ${point(range.lastCommitTs, range.lastMs)}</div>`) : "unknown"}</dd>
        <dt>Gaps</dt><dd>${gaps ? html`<span class="chip minus">${plural(gaps, "gap")}</span>` : "none"}</dd>
        <dt>Last base</dt><dd>${lastBase ? `${age(lastBase.takenMs)}, sent ${bytes(Number(lastBase.sentBytes))} of ${bytes(Number(lastBase.bytes))}` : "none"}</dd>
        <dt>Last drill</dt><dd>${Number(status.failedDrillMs) ? html`<span class="dot bad" /> failed ${age(status.failedDrillMs)}` : Number(status.lastDrillMs) ? `passed ${age(status.lastDrillMs)}` : "none"}</dd></dl>`;
}

/** Shows the leader's view of the continuous backup. */
function Archive() {
    const response = useCall("archive", {}, LIVE_MS);
    return html`<section class="card panel"><header><h2>Archive</h2></header><${Loaded} response=${response}>${(/** @type {any} */ { status }) => html`<${ArchiveFacts} status=${status} />`}<//></section>`;
}

/** Shows the caller's grants and their expiry. */
function Caller() {
    const { asksForTokens, token } = caller.value ?? {};
    if (asksForTokens === false) {
        return html`<p class="soft">Authentication is off: anyone who can reach this port has full access. Start the nodes with <code class="mono">--auth</code> to require tokens.</p>`;
    }
    const ends = Number(token?.expiresTimeMs);
    return token && html`<p class="soft">You are signed in as <${Actor} name=${token.name} />: ${grantsOf(token)}${ends > 0 && `, for another ${duration(ends - Date.now())}`}.</p>`;
}

export function Cluster() {
    const response = useCall("members", {}, LIVE_MS);
    return html`<${Layout} title="Cluster" head=${html`<h1>Cluster</h1>`} words=${["cluster status"]}>
        <div class="column"><${Loaded} response=${response}>${(/** @type {any} */ { members, nodeId }) => {
            const addresses = members.map((/** @type {any} */ member) => member.httpAddress);
            const leader = members.find((/** @type {any} */ member) => member.nodeId === leaderOf(members));
            const healthy = members.filter(isHealthy).length;
            const lagOf = (/** @type {any} */ member) => leader?.status?.members.find((/** @type {any} */ one) => one.nodeId === member.nodeId)?.lagEntries;
            return html`<p>${leader ? html`<span class="chip plus">leader ${leader.nodeId}</span>` : html`<span class="chip minus">no leader</span> Writes are blocked until a majority of members can reach each other.`} ${healthy} of ${plural(members.length, "member")} responding.</p>
                <section class="card panel"><div class="scroll" tabindex="0"><table><thead><tr><th>Member</th><th>Role</th><th>Applied</th><th>Lag</th><th>Version</th><th>HTTP</th><th>State</th><th /></tr></thead><tbody>${members.map((/** @type {any} */ member) => html`<${Row} key=${member.nodeId} member=${member} lag=${lagOf(member)} here=${member.nodeId === nodeId} isLinked=${isReachable(member.httpAddress, addresses, location.host)} />`)}</tbody></table></div></section>
                ${isOperator() && leader?.status && html`<${Archive} />`}`;
        }}<//><${ThisNode} /><${Caller} /></div><//>`;
}
