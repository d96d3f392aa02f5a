/** The CommonJS form of `tracking.ts`. */

import path = require("node:path");

async function loadTracking(): Promise<unknown> {
  return require(path.join(require.resolve("@openai/agents-core/utils/internal"), "../../runner/usageTracking.js"));
}

export = { loadTracking };
