// Builds dist/ of the adapter in the working directory: as ES modules, and in dist/cjs as CommonJS.
//
// A framework's two builds have separate classes, so an adapter must be loaded in the same way as its framework.
import { execFileSync } from "node:child_process";
import { readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";

const compile = (...flags) =>
  execFileSync("node_modules/.bin/tsc", ["-p", "tsconfig.build.json", ...flags], { stdio: "inherit" });

rmSync("dist", { recursive: true, force: true });
compile();
const commonJs = ["--module", "commonjs", "--moduleResolution", "bundler", "--verbatimModuleSyntax", "false"];
compile("--outDir", "dist/cjs", "--noCheck", ...commonJs);
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
// A source `name.cts` replaces `name.ts` in the CommonJS build.
for (const file of readdirSync("dist").filter((name) => name.endsWith(".cjs"))) {
  renameSync(`dist/cjs/${file}`, `dist/cjs/${file.replace(/cjs$/, "js")}`);
  for (const unused of [file, file.replace(/cjs$/, "d.cts")]) {
    rmSync(`dist/${unused}`);
    rmSync(`dist/cjs/${unused}`, { force: true });
  }
}
