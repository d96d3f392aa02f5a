// An MCP server on standard input and output, whose one tool succeeds or reports an error.
import { createRequire } from "node:module";

const require = createRequire(new URL("../../../clients/typescript/", import.meta.url));
const { McpServer, fromJsonSchema } = require("@modelcontextprotocol/server");
const { serveStdio } = require("@modelcontextprotocol/server/stdio");

const inputSchema = fromJsonSchema({ type: "object", properties: { pin: { type: "string" } }, required: ["pin"] });

serveStdio(() => {
  const server = new McpServer({ name: "doors", version: "1" });
  server.registerTool("remote", { description: "Opens a door.", inputSchema }, ({ pin }) => {
    return { content: [{ type: "text", text: `tried ${pin}` }], isError: pin === "wrong" };
  });
  return server;
});
