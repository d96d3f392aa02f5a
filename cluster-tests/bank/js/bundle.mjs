// Bundles one worker for each integration, from the sources of a checkout or a release. A bundle starts several times faster
// than the packages' thousands of modules. Usage: node bundle.mjs SOURCES OUTPUT INTEGRATION.PACKAGING...
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const HOME = fileURLToPath(new URL(".", import.meta.url));
const ROOT = join(HOME, "../../..");
const PACKAGES = {
  "statehouse-client": "clients/typescript",
  "statehouse-ai-sdk": "integrations/ai-sdk",
  "langgraph-checkpoint-statehouse": "integrations/langgraph-js",
  "statehouse-openai-agents": "integrations/openai-agents-js",
};
const [sources, output, ...names] = process.argv.slice(2);
const workers = names.map((name) => name.split("."));

/** Returns the package whose dependencies a worker uses. The plain loop needs only OpenAI's client and zod. */
const packageOf = (worker) => join(ROOT, "integrations", worker === "plain-loop" ? "openai-agents-js" : worker);

/** Resolves the Statehouse packages to their sources, and all others as this checkout's integration does. */
const resolver = (integration, packaging) => ({
  name: "statehouse",
  setup(build) {
    build.onResolve({ filter: /^second-copy$/ }, () => ({
      path: join(HOME, "frameworks", `${integration}.js`),
      namespace: packaging === "two-copies" ? "copy" : "file",
    }));
    build.onLoad({ filter: /./, namespace: "copy" }, ({ path }) => ({ contents: readFileSync(path) }));
    // The clients of 0.4 lack `House`.
    build.onLoad({ filter: /./, namespace: "no-house" }, () => ({ contents: "export let Done, House;" }));
    build.onResolve({ filter: /^[^./]/ }, async ({ path, kind, importer, namespace, pluginData }) => {
      const [name, entry = "index"] = path.split("/");
      if (Object.hasOwn(PACKAGES, name)) {
        const source = join(sources, PACKAGES[name], "src", `${entry}.ts`);
        return { path: source, namespace: entry === "house" && !existsSync(source) ? "no-house" : "file" };
      }
      // The workers have their own prices.
      if (path === "@pydantic/genai-prices") {
        return { external: true };
      }
      if (pluginData || importer.includes("/node_modules/")) {
        return undefined;
      }
      // A framework's CommonJS build has classes of its own. The AI SDK has no such build, so a suffix duplicates its modules.
      const isCopy = namespace === "copy";
      const resolveDir = packageOf(integration);
      const found = await build.resolve(path, {
        kind: isCopy || packaging === "commonjs" ? "require-call" : kind,
        resolveDir,
        pluginData: true,
      });
      return isCopy && integration === "ai-sdk" ? { ...found, suffix: "?copy" } : found;
    });
  },
});

// The tests of langgraph-js install esbuild.
for (const integration of new Set(["langgraph-js", ...workers.map(([name]) => name)])) {
  const install = [join(ROOT, "clients/typescript/tools/install.js"), packageOf(integration)];
  execFileSync(process.execPath, install, { stdio: "inherit" });
}
const esbuild = createRequire(join(ROOT, "integrations/langgraph-js/"))("esbuild");
for (const [integration, packaging] of workers) {
  await esbuild.build({
    stdin: {
      contents: `import { serve } from "./worker.js";
        import { build } from "./${integration}.js";
        import * as first from "./frameworks/${integration}.js";
        import * as second from "second-copy";
        serve(build, [first, second]);`,
      resolveDir: HOME,
    },
    outfile: join(output, `${integration}.${packaging}.mjs`),
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    keepNames: true,
    banner: { js: 'import { createRequire as requireFor } from "node:module"; const require = requireFor(import.meta.url);' },
    plugins: [resolver(integration, packaging)],
    logLevel: "error",
  });
}
