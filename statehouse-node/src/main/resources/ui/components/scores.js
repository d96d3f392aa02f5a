/** The scores of a run, and the buttons that add one. */
import { scoreRun } from "../actions.js";
import { printable, stringifyPlain } from "../json.js";
import { html, useState } from "../vendor/preact.js";
import { ActionError, Actor, NameField, useAction } from "./action.js";

/** The score that the buttons write: 1 for good and 0 for bad. */
const THUMBS = "thumbs";

/** @param {{ score: import("../conversations/turns.js").Score }} props */
export function ScoreChip({ score: { name, value } }) {
    const text = stringifyPlain(value);
    const [kind, label] = (name === THUMBS && [["minus", "rated bad"], ["plus", "rated good"]][Number(text)]) || ["accent", printable(`${name}: ${text}`)];
    return html`<span class=${`chip ${kind}`}><span class="cut">${label}</span></span>`;
}

/** @param {{ scores: import("../conversations/turns.js").Score[] }} props */
export const Scores = ({ scores }) =>
    scores.map(score => html`<p class="score"><${ScoreChip} score=${score} />${score.author && html` by <${Actor} name=${score.author} />`}${score.comment && `: ${printable(score.comment)}`}</p>`);

/** @param {{ ns: string, id: string, run: string, onScored: () => void }} props id = the session */
export function ScoreButtons({ ns, id, run, onScored }) {
    const action = useAction();
    const [value, setValue] = useState(/** @type {number | null} */ (null));
    const [comment, setComment] = useState("");
    const save = (/** @type {Event} */ event) => {
        event.preventDefault();
        action.run(async () => {
            await scoreRun(ns, { session_id: id, run_id: run || undefined, name: THUMBS, value, comment: comment.trim() || undefined });
            setValue(null);
            setComment("");
            onScored();
        });
    };
    const button = (/** @type {number} */ own, /** @type {string} */ title) => html`<button class="button" aria-pressed=${value === own} onClick=${() => setValue(value === own ? null : own)}>${title}</button>`;
    return html`<span class="pick" role="group" aria-label="Rate this turn">${button(1, "Good")}${button(0, "Bad")}</span>
        ${value !== null && html`<form class="form" onSubmit=${save}><input class="field" value=${comment} placeholder="Comment (optional)" aria-label="Comment" maxlength="1000" onInput=${(/** @type {any} */ event) => setComment(event.currentTarget.value)} />
            <${NameField} /><span class="buttons"><button class="button first" disabled=${action.isBusy}>Save rating</button></span><${ActionError} error=${action.error} /></form>`}`;
}
