// Bundles one worker for each integration, from the sources of a checkout or a release. A bundle starts several times faster
// than the packages' thousands of modules. Usage: node bundle.mjs SOURCES OUTPUT INTEGRATION...
import { execFileSync } from "node:child_process";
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
const [sources, output, ...integrations] = process.argv.slice(2);

/** Resolves the Statehouse packages to their sources, and all others as this checkout's integration does. */
const resolver = (integration) => ({
  name: "statehouse",
  setup(build) {
    build.onResolve({ filter: /^[^./]/ }, ({ path, kind, importer, pluginData }) => {
      const [name, entry = "index"] = path.split("/");
      if (Object.hasOwn(PACKAGES, name)) {
        return { path: join(sources, PACKAGES[name], "src", `${entry}.ts`) };
      }
      if (pluginData || importer.includes("/node_modules/")) {
        return undefined;
      }
      return build.resolve(path, { kind, resolveDir: join(ROOT, "integrations", integration), pluginData: true });
    });
  },
});

// The tests of langgraph-js install esbuild.
for (const integration of new Set(["langgraph-js", ...integrations])) {
  const install = [join(ROOT, "clients/typescript/tools/install.js"), join(ROOT, "integrations", integration)];
  execFileSync(process.execPath, install, { stdio: "inherit" });
}
const esbuild = createRequire(join(ROOT, "integrations/langgraph-js/"))("esbuild");
for (const integration of integrations) {
  await esbuild.build({
    stdin: {
      contents: `import { serve } from "./worker.js"; import { build } from "./${integration}.js"; serve(build);`,
      resolveDir: HOME,
    },
    outfile: join(output, `${integration}.mjs`),
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    keepNames: true,
    banner: { js: 'import { createRequire as requireFor } from "node:module"; const require = requireFor(import.meta.url);' },
    plugins: [resolver(integration)],
    logLevel: "error",
  });
}
