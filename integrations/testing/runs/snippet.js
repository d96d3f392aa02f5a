// Runs the `House` example of a binding's page in the manual.
import { readFileSync } from "node:fs";

const AsyncFunction = (async () => undefined).constructor;

/**
 * Executes the page's first `js` block, in which `names` stand for its imports and for the reader's own values. Before its
 * `serve`, which then ends when it has nothing to do, the pending approvals are granted. Returns their actions.
 */
export async function runSnippet(page, db, names) {
  const text = readFileSync(new URL(`../../../docs/frameworks/${page}`, import.meta.url), "utf8");
  const approved = [];
  const approve = async () => {
    for (const request of await db.approvals("").pending()) {
      await db.approvals("").approve(request, "ada");
      approved.push(request.action);
    }
  };
  const code = /^```js\n(.*?)^```$/ms
    .exec(text)[1]
    .replace(/^import .*$/gm, "")
    .replace("await house.serve()", "await approve(); await house.serve({ once: true })");
  await new AsyncFunction("approve", ...Object.keys(names), code)(approve, ...Object.values(names));
  return approved;
}
