/** Names the conversation and the step that wrote a version. */
import { writerOf } from "../conversations/reads.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { html } from "../vendor/preact.js";

/** @param {{ version: any, otherwise?: string }} props version = a VersionRef; otherwise = the text if no conversation is known */
export function Writer({ version, otherwise }) {
    const { data, problem, isStale } = useRequest(JSON.stringify(version), signal => writerOf(version, signal));
    const text = data
        ? html`Written in conversation <a class="link" href=${data.link}>${printable(data.id)}</a>${data.tool && html`, by its call to <span class="mono">${printable(data.tool)}</span>`}`
        : otherwise;
    return html`<p class="writer" aria-busy=${isStale && !problem}>${problem ? "The writer could not be loaded." : !isStale && text}</p>`;
}
