/** Calls `pay` with the official client for the Python tests, and prints the result. SIGTERM cancels the call. */

import { Client, StreamableHTTPClientTransport } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";

const { server, token, mode, bill } = JSON.parse(process.argv[2] ?? "");
const client = new Client({ name: "test", version: "1" }, { versionNegotiation: { mode } });
const cancel = new AbortController();
process.on("SIGTERM", () => cancel.abort());
await client.connect(
  typeof server === "string"
    ? new StreamableHTTPClientTransport(new URL(server), { requestInit: { headers: { Authorization: `Bearer ${token}` } } })
    : new StdioClientTransport(server),
);
try {
  // The client validates results against the schemas that it has listed.
  await client.listTools();
  const result = await client.callTool({ name: "pay", arguments: bill }, { signal: cancel.signal, onprogress: () => {} });
  process.stdout.write(JSON.stringify(result));
} finally {
  await client.close();
}
