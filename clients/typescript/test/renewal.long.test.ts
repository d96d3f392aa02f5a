/** A running client picks up renewed token, CA and certificate files. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Admin } from "../src/admin.js";
import { Statehouse } from "../src/index.js";
import { BOOTSTRAP, Cluster, GUARDED, PATIENT, ROOT } from "./nodes.js";

test("writes and a watch survive the renewal of credentials", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "statehouse-renewal-"));
  t.after(() => rmSync(home, { recursive: true }));
  for (const generation of ["old", "new"]) {
    execFileSync(join(ROOT, "scripts/certs"), ["--dir", join(home, generation), "node", "n1"]);
    execFileSync(join(ROOT, "scripts/certs"), ["--dir", join(home, generation), "client", "ada"]);
  }
  const [mounted, tokenFile] = [join(home, "mounted"), join(home, "token")];
  symlinkSync(join(home, "old"), mounted);
  const tls = { ca: `${mounted}/ca.pem`, certificate: `${mounted}/ada.pem`, key: `${mounted}/ada-key.pem` };
  const cluster = await Cluster.start(1, {
    ...GUARDED,
    STATEHOUSE_USE_MEMORY: "false",
    STATEHOUSE_TLS_CLIENT_AUTH: "true",
    STATEHOUSE_TLS_CA: tls.ca,
    STATEHOUSE_TLS_CERT: `${mounted}/n1.pem`,
    STATEHOUSE_TLS_KEY: `${mounted}/n1-key.pem`,
  });
  t.after(() => cluster.stop());
  const where = { addresses: `https://${cluster.addresses}`, ...PATIENT };
  const admin = new Admin({ ...where, tls, token: BOOTSTRAP });
  writeFileSync(tokenFile, await admin.createToken("first", ["writer:default"]));
  const variables = {
    STATEHOUSE_TLS_CA: tls.ca,
    STATEHOUSE_TLS_CERT: tls.certificate,
    STATEHOUSE_TLS_KEY: tls.key,
    STATEHOUSE_TOKEN_FILE: tokenFile,
  };
  Object.assign(process.env, variables);
  const configuredByVariables = new Statehouse(where);
  for (const name of Object.keys(variables)) {
    delete process.env[name];
  }
  const aborter = new AbortController();
  t.after(() => aborter.abort());
  const watch = await new Statehouse({ ...where, tls, tokenFile }).watch("ada", { signal: aborter.signal });
  const events = watch[Symbol.asyncIterator]();
  const writeAndWatch = async (): Promise<void> => {
    const { commitTs } = await configuredByVariables.put("ada", "k", 1);
    assert.equal((await events.next()).value?.commitTs, commitTs);
  };
  await writeAndWatch();

  writeFileSync(tokenFile, await admin.createToken("second", ["writer:default"]));
  await admin.revokeToken("first");
  await writeAndWatch();

  writeFileSync(tokenFile, "");
  for (const node of cluster.nodes) {
    await node.signal("SIGKILL");
    unlinkSync(mounted);
    symlinkSync(join(home, "new"), mounted);
    await cluster.restart(node);
  }
  await writeAndWatch();
});
