/** Downloads a recorded run as a file that a test can rerun. */
import { html, useState } from "../vendor/preact.js";
import { useAction } from "./action.js";
import { Dialog } from "./controls.js";
import { CodeBlock } from "./copy.js";
import { saveJson } from "./value.js";

/** @param {string} file */
const testOf = file => `from langgraph.checkpoint.memory import InMemorySaver
from statehouse.runs import Recording

def test_rerun():
    agent = build_agent(checkpointer=InMemorySaver())
    config = {"configurable": {"thread_id": "rerun"}}
    with Recording.load("tests/${file}").rerun() as run:
        for text in run.inputs:
            agent.invoke({"messages": [("user", text)]}, config)`;

/** @param {{ cache: import("../conversations/events.js").EventCache, count: number }} props count = the number of events */
export function DownloadTest({ cache, count }) {
    const action = useAction();
    const [file, setFile] = useState("");
    const [isOpen, setOpen] = useState(false);
    const download = async () => {
        const { signal } = new AbortController();
        await action.run(async () => {
            const { recordingOf } = await import("../conversations/recording.js");
            setFile(saveJson(await recordingOf(cache.ns, cache.id, await cache.range(1, count, signal), signal), cache.id));
        });
        setOpen(true);
    };
    return html`<button class="button" disabled=${action.isBusy} onClick=${download}>Download as test</button>
        ${isOpen && html`<${Dialog} title="Rerun this conversation as a test" onClose=${() => setOpen(false)}>${action.error
            ? html`<p class="bad" role="alert">The download failed: ${action.error.message}</p>`
            : html`<p>Move <span class="mono">${file}</span> to your tests. The rerun calls no model and no tool, and fails if the agent behaves differently.</p><${CodeBlock} text=${testOf(file)} />
                <p class="soft">The file contains the conversation and the stored values that it read. Those values are not masked, so review it before you commit it.</p>`}<//>`}`;
}
