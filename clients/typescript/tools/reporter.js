// Writes test reports in Surefire's format, so that ./scripts/test can count the tests and list the failures.
import { basename } from "node:path";

// Escapes text for XML. Removes control characters, which XML forbids and which start color codes.
const escaped = (text) =>
  String(text)
    .replace(/[^\P{Cc}\n\t]/gu, "")
    .replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

// biome-ignore lint/style/noDefaultExport: so the test runner of Node wants it
export default async function* report(events) {
  yield "<testsuite>\n";
  for await (const { type, data } of events) {
    // Each file is also reported as a test, which matters only if the file failed before its tests finished.
    const isFile = data?.name?.endsWith(".js");
    if ((type !== "test:pass" && type !== "test:fail") || (isFile && type === "test:pass")) {
      continue;
    }
    const suite = `clients/typescript.${basename(data.file ?? data.name, ".test.js")}`;
    const seconds = (data.details.duration_ms / 1000).toFixed(3);
    yield `<testcase classname="${escaped(suite)}" name="${escaped(data.name)}" time="${seconds}">`;
    if (type === "test:fail") {
      const error = data.details.error.cause ?? data.details.error;
      yield `<failure message="${escaped(error.message ?? error)}">${escaped(error.stack ?? error)}</failure>`;
    }
    if (data.skip !== undefined) {
      yield `<skipped message="${escaped(data.skip)}"/>`;
    }
    yield "</testcase>\n";
  }
  yield "</testsuite>\n";
}
