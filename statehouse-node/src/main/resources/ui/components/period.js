/** The period selector of the review pages. */
import { periodOf } from "../review/filters.js";
import { route, setQuery } from "../router.js";
import { aheadMs } from "../token.js";
import { html } from "../vendor/preact.js";
import { Select } from "./controls.js";

const PERIODS = [["1", "Today"], ["", "Last 7 days"], ["30", "Last 30 days"], ["90", "Last 90 days"], ["dates", "Choose dates…"]];

/** Returns the selected dates, by the cluster's clock. */
export const selectedPeriod = () => periodOf(route.value.query, Date.now() + aheadMs.value);

export function Period() {
    const { since, until, days = "" } = route.value.query;
    const period = selectedPeriod();
    const hasDates = since || until || !PERIODS.some(([id]) => id === days);
    const pick = (/** @type {string} */ id) => setQuery(id === "dates" ? { ...period, days: undefined } : { since: undefined, until: undefined, days: id });
    const day = (/** @type {"since" | "until"} */ name, /** @type {string} */ label) =>
        html`<label class="labeled"><span>${label}</span><input class="field" type="date" value=${period[name]} onChange=${(/** @type {any} */ { currentTarget: { value } }) => value && setQuery({ ...period, [name]: value }, false)} /></label>`;
    return html`<${Select} label="Period (UTC)" value=${hasDates ? "dates" : days} options=${PERIODS} onChange=${pick} />${hasDates && [day("since", "From"), day("until", "To")]}`;
}
