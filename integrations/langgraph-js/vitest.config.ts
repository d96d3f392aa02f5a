import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";

// biome-ignore lint/style/noDefaultExport: Vitest requires it
export default defineConfig({
  // The examples of the manual name the package.
  resolve: { alias: { "langgraph-checkpoint-statehouse": fileURLToPath(new URL("src/index.ts", import.meta.url)) } },
  test: {
    globals: true,
    include: ["test/*.test.ts"],
    testTimeout: 180_000,
    hookTimeout: 120_000,
    env: {
      LANGSMITH_TRACING: "false",
      LANGSMITH_TRACING_V2: "false",
      LANGCHAIN_TRACING: "false",
      LANGCHAIN_TRACING_V2: "false",
    },
  },
});
