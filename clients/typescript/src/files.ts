/** Credential files that are reloaded when they change. Node's modules are looked up at run time, so bundlers see no import. */

/** The part of `node:fs` that is used. */
interface FileSystem {
  statSync(path: string): { ino: number; mtimeMs: number; size: number; isFile(): boolean };
  readFileSync(path: string): Uint8Array;
}

const runtime = globalThis as { process?: { getBuiltinModule?: (name: string) => unknown } };

/** Returns whether the runtime can read files: Node, Deno and Bun can. */
export const hasFiles = (): boolean => runtime.process?.getBuiltinModule?.("node:fs") !== undefined;

/** Returns one of Node's modules. */
export function builtin<Module>(name: string): Module {
  const found = runtime.process?.getBuiltinModule?.(name);
  if (found === undefined) {
    throw new TypeError("tokenFile and tls need Node, Deno or Bun; elsewhere pass token and fetch");
  }
  return found as Module;
}

/** Reads a text file without the byte order mark and UTF-16 padding that editors add. */
export function readText(path: string): string {
  const bytes = builtin<FileSystem>("node:fs").readFileSync(path);
  return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(bytes);
}

/**
 * Calls `load` now, and returns a function that calls it again whenever one of the files has changed. If reloading fails, as in
 * the middle of a renewal, the previous value stays in use.
 */
export function reloading<Value>(paths: readonly string[], load: () => Value): () => Value {
  let known = paths.map(stamp).join();
  let value = load();
  return () => {
    const current = paths.map(stamp).join();
    if (current !== known) {
      try {
        value = load();
        known = current;
      } catch {
        // The next request retries the reload.
      }
    }
    return value;
  };
}

/** Returns a value that changes with the file; empty unless it is a regular file, since a pipe cannot be reread. */
function stamp(path: string): string {
  try {
    const found = builtin<FileSystem>("node:fs").statSync(path);
    return found.isFile() ? `${found.ino}:${found.mtimeMs}:${found.size}` : "";
  } catch {
    return "";
  }
}
