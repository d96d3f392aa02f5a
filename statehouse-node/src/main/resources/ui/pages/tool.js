/** One tool call of the ledger. Notifications of unknown outcomes link here. */
import { Layout } from "../components/layout.js";
import { ToolCall } from "../components/toolcall.js";
import { href, namespaceOf } from "../router.js";
import { html } from "../vendor/preact.js";

/** @param {{ query: Record<string, string> }} props */
export function Tool({ query }) {
    const ns = namespaceOf(query);
    const { key = "" } = query;
    return html`<${Layout} title="Tool call" head=${html`<h1>Tool call</h1>`} link=${href("tool", { ns, key })} words=${["tool show", [key]]}>
        <div class="column narrow"><${ToolCall} key=${`${ns}/${key}`} ns=${ns} name=${key} /></div><//>`;
}
