// Builds dist/: the package as ES modules and as CommonJS, each with type declarations.
import { execFileSync } from "node:child_process";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const compile = (...flags) =>
  execFileSync("node_modules/.bin/tsc", ["-p", "tsconfig.build.json", ...flags], { cwd: root, stdio: "inherit" });

rmSync(`${root}dist`, { recursive: true, force: true });
compile();
compile("--outDir", "dist/cjs", "--module", "commonjs", "--moduleResolution", "bundler", "--verbatimModuleSyntax", "false");
writeFileSync(`${root}dist/cjs/package.json`, '{ "type": "commonjs" }\n');
// This module has a CommonJS source of its own.
const tables = (build, extension) => `${root}dist/${build}/runs/costs/price-tables.${extension}`;
renameSync(tables("cjs", "cjs"), tables("cjs", "js"));
for (const unused of [tables("esm", "cjs"), tables("esm", "d.cts"), tables("cjs", "d.cts")]) {
  rmSync(unused);
}
