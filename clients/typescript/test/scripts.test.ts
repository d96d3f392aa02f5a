/** What the scripts make of the Node that they find. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { PACKAGE } from "./nodes.js";

test("a Node that is too old is told, with what to do", () => {
  const folder = mkdtempSync(join(tmpdir(), "statehouse-node-"));
  after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "npm"), "#!/bin/sh\n", { mode: 0o755 });
  const answers = { "v20.20.2": 1, "v25.9.0": 1, "v26.0.0": 0, "v27.1.0": 0, "": 1 };
  for (const [version, expected] of Object.entries(answers)) {
    writeFileSync(join(folder, "node"), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
    const script = `. '${join(PACKAGE, "../../scripts/lib.sh")}'; require_node`;
    const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
    const { status, stderr } = spawnSync("bash", ["-c", script], { encoding: "utf8", env });
    assert.deepEqual([version, status, stderr.includes("npm install --prefix")], [version, expected, expected === 1]);
  }
});
