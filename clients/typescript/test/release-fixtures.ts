/** Nodes of this build that run on the data of each release, for the tests of the adapters. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Node, PACKAGE } from "./nodes.js";

const FIXTURES = join(PACKAGE, "../../compatibility");
const START_ATTEMPTS = 3;

/** Calls `use` with the HTTP address of one node for each release, and stops the nodes afterwards. */
export async function withReleasedData(use: (addresses: string[]) => void): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
  const nodes: Node[] = [];
  try {
    for (const release of readdirSync(FIXTURES).filter((name) => name.startsWith("format-"))) {
      nodes.push(await startOn(release, join(home, release)));
    }
    use(nodes.map((node) => node.http));
  } finally {
    await Promise.all(nodes.map((node) => node.signal("SIGKILL")));
    rmSync(home, { recursive: true, force: true });
  }
}

/** Retries, because another process may take a free port before the node binds it. */
async function startOn(release: string, home: string): Promise<Node> {
  for (let attempt = 1; ; attempt++) {
    const node = await Node.at("n1", join(home, String(attempt)), {});
    const data = join(home, String(attempt), node.name);
    mkdirSync(data, { recursive: true });
    execFileSync("tar", ["-xzf", join(FIXTURES, release, "stopped.tar.gz"), "-C", data]);
    node.start(`${node.name}=${node.raft}/${node.api}`);
    try {
      await node.ready();
      return node;
    } catch (error) {
      await node.signal("SIGKILL");
      if (attempt === START_ATTEMPTS || !String(error).includes("it is in use")) {
        throw error;
      }
    }
  }
}
