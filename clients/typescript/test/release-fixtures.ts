/** Nodes of this build that run on the data of each release, for the tests of the adapters. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Node, PACKAGE } from "./nodes.js";

const FIXTURES = join(PACKAGE, "../../compatibility");

/** Calls `use` with the HTTP address of one node for each release, and stops the nodes afterwards. */
export async function withReleasedData(use: (addresses: string[]) => void): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
  const nodes: Node[] = [];
  try {
    for (const release of readdirSync(FIXTURES).filter((name) => name.startsWith("format-"))) {
      const node = await Node.at("n1", join(home, release), {});
      const data = join(home, release, node.name);
      mkdirSync(data, { recursive: true });
      execFileSync("tar", ["-xzf", join(FIXTURES, release, "stopped.tar.gz"), "-C", data]);
      nodes.push(node);
      node.start(`${node.name}=${node.raft}/${node.api}`);
      await node.ready();
    }
    use(nodes.map((node) => node.http));
  } finally {
    await Promise.all(nodes.map((node) => node.signal("SIGKILL")));
    rmSync(home, { recursive: true, force: true });
  }
}
