/** The list of an agent's keys at a commit, with changed and deleted keys marked. */
import { useKeys } from "../hooks.js";
import { printable } from "../json.js";
import { href, setQuery } from "../router.js";
import { html, useState } from "../vendor/preact.js";
import { Name } from "./controls.js";
import { List, Prefix } from "./list.js";
import { Empty } from "./states.js";

const ROW_PX = 26;

/** Screen reader labels of the signs. */
const SIGN_LABELS = { "": "", "+": "new", "~": "changed", "−": "deleted" };

/** @typedef {{ name: string, sign: "" | "+" | "~" | "−", version: number }} KeyRow */

/**
 * Marks the listed keys with their changes, and adds changed keys that are not listed: in key order if the listing is
 * complete, and otherwise at the top.
 *
 * @param {{ items: { name: string, version: number }[], hasMore: boolean }} listed
 * @param {Map<string, import("../history.js").Change>} changes
 * @param {string} prefix
 * @returns {KeyRow[]}
 */
export function rowsOf({ items: keys, hasMore }, changes, prefix) {
    const there = new Set(keys.map(key => key.name));
    const others = [...changes]
        .filter(([name]) => !there.has(name) && name.startsWith(prefix))
        .map(([name, change]) => ({ name, version: change.after }));
    const byName = (/** @type {{ name: string }} */ one, /** @type {{ name: string }} */ other) => (one.name < other.name ? -1 : 1);
    const all = hasMore ? [...others.sort(byName), ...keys] : [...keys, ...others].sort(byName);
    return all.map(({ name, version }) => {
        const change = changes.get(name);
        const sign = !change ? "" : change.isDeleted ? "−" : change.before === 0 ? "+" : "~";
        return { name, sign, version };
    });
}

/** @param {string} key */
const hrefOf = key => href("agent", { ...Object.fromEntries(new URLSearchParams(location.search)), key });

/** @param {{ row: KeyRow, neighbors: (string | undefined)[], isChosen: boolean }} props */
const Row = ({ row: { name, sign, version }, neighbors, isChosen }) => html`<a role="listitem" class=${`key ${sign === "−" ? "lost" : ""}`} aria-current=${isChosen ? "true" : undefined} href=${hrefOf(name)}>
    <i data-sign=${sign} role=${sign ? "img" : undefined} aria-label=${SIGN_LABELS[sign] || undefined}>${sign}</i><${Name} name=${name} neighbors=${neighbors} /><span class="faint number">${sign === "−" ? "deleted" : `v${version}`}</span></a>`;

/**
 * @param {object} props
 * @param {KeyRow[]} props.rows
 * @param {string} props.chosen
 * @param {string} props.filter
 * @param {() => void} props.onFilter called when the filter changes
 * @param {string} props.changed the number of changed keys; empty until it is known
 * @param {() => void} props.onEnd called when the last row is almost visible
 */
export function Keys({ rows, chosen, filter, onFilter, changed, onEnd }) {
    const [isOnlyChanged, setOnlyChanged] = useState(false);
    const shown = isOnlyChanged ? rows.filter(row => row.sign) : rows;
    const index = shown.findIndex(row => row.name === chosen);
    const step = (/** @type {number} */ by) => {
        const next = shown[Math.min(shown.length - 1, Math.max(0, index + by))];
        if (next) {
            setQuery({ key: next.name }, false);
        }
    };
    const toggle = () => setOnlyChanged(!isOnlyChanged);
    useKeys({
        j: { description: "next key", run: () => step(1) },
        k: { description: "previous key", run: () => step(-1) },
        x: { description: "show only changed keys, or all", run: toggle },
    });
    return html`<section class="card panel keys">
        <header><h2>Keys</h2>${changed && html`<button class="chip" aria-pressed=${isOnlyChanged} title="Show only changed keys (x)" onClick=${toggle}>${changed} changed</button>`}<span class="grow" />
            <${Prefix} names="keys" onType=${onFilter} /></header>
        <${List} label="Keys" count=${shown.length} height=${ROW_PX} chosen=${index} onEnd=${isOnlyChanged ? undefined : onEnd} row=${(/** @type {number} */ at) => html`<${Row} key=${shown[at].name} row=${shown[at]} neighbors=${[shown[at - 1]?.name, shown[at + 1]?.name]} isChosen=${at === index} />`} />
        ${shown.length === 0 && html`<${Empty}>${isOnlyChanged ? "No key changed." : filter ? html`No key starts with “${printable(filter)}”.` : "No key had a value at this commit."}<//>`}
    </section>`;
}
