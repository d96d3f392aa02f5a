/** The package that is shipped runs in a page as it runs in Node, if `http.origins` of the node lets the page call. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, test } from "node:test";
import { awaitAllFeatures, Cluster, freePort, IN_MEMORY } from "./nodes.js";
import { PRINTED, Shipped } from "./shipped.js";

/** Runs a module, and tells the server what it printed. */
const page = (module: string): string => `<!doctype html>
<script type="importmap">
  { "imports": { "statehouse-client": "/node_modules/statehouse-client/dist/esm/index.js",
                 "statehouse-client/admin": "/node_modules/statehouse-client/dist/esm/admin.js",
                 "statehouse-client/engine": "/node_modules/statehouse-client/dist/esm/engine.js" } }
</script>
<script type="module">
  let printed = "";
  console.log = (...all) => { printed += all.map((one) => typeof one === "string" ? one : JSON.stringify(one)).join(" ") + "\\n"; };
  await import("${module}").catch((error) => console.log(String(error)));
  await fetch("/printed", { method: "POST", body: printed });
</script>`;

const FLAGS =
  "--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync";

/** What a page prints in a browser; chromium refuses to start as root without --no-sandbox. */
async function printed(url: string, home: string, told: Promise<string>): Promise<string> {
  const root = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const browser = spawn("chromium", [...FLAGS.split(" "), ...root, `--user-data-dir=${home}`, url], { stdio: "ignore" });
  const failed = once(browser, "exit").then(([code]) => Promise.reject(new Error(`chromium ended with ${code}`)));
  try {
    return await Promise.race([told, failed]);
  } finally {
    failed.catch(() => undefined);
    browser.kill("SIGKILL");
  }
}

test("the example of the manual runs in a page that may call", async () => {
  const port = await freePort();
  const origin = `http://127.0.0.1:${port}`;
  const cluster = await Cluster.start(1, { ...IN_MEMORY, STATEHOUSE_HTTP_ORIGINS: origin });
  after(() => cluster.stop());
  await awaitAllFeatures(cluster.addresses);
  const { folder } = Shipped.at(cluster.addresses);

  let tell: (text: string) => void;
  const server = createServer(async (request, response) => {
    if (request.url === "/printed") {
      response.end();
      tell(Buffer.concat(await request.toArray()).toString());
    } else if (request.url === "/") {
      response.writeHead(200, { "content-type": "text/html" }).end(page("/example.js"));
    } else if (request.url?.endsWith(".js")) {
      response.writeHead(200, { "content-type": "text/javascript" }).end(readFileSync(join(folder, request.url)));
    } else {
      response.writeHead(404).end();
    }
  });
  await once(server.listen(port, "127.0.0.1").unref(), "listening");
  after(() => server.close().closeAllConnections());
  const open = (url: string, home: string): Promise<string> =>
    printed(
      url,
      join(folder, home),
      new Promise((resolve) => {
        tell = resolve;
      }),
    );

  assert.match(await open(origin, "allowed"), PRINTED);
  // The same page by another name is of another origin.
  assert.match(await open(`http://localhost:${port}`, "other"), /^OutcomeUnknown: .*http\.origins/);
});
