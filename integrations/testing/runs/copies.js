// Loads a second copy of a framework, and undoes the patches of a binding.
import { register } from "node:module";

const hooks = `export async function resolve(specifier, context, next) {
  const found = await next(specifier.replace(/\\?copy$/, ""), context);
  const isCopied = [specifier, context.parentURL ?? ""].some((one) => one.endsWith("?copy"));
  return isCopied && /node_modules\\/(@langchain|langchain|@openai)\\//.test(found.url) ? { ...found, url: found.url + "?copy" } : found;
}`;
let isRegistered = false;

/** Returns the specifier that imports a package with its own classes, as a second installation would. */
export function copyOf(name) {
  if (!isRegistered) {
    isRegistered = true;
    register(`data:text/javascript,${encodeURIComponent(hooks)}`);
  }
  return `${name}?copy`;
}

/** Notes the methods of some prototypes, and returns a function that puts them back until the test `t` ends. */
export function unpatcher(...prototypes) {
  const originals = prototypes.map((one) => Object.getOwnPropertyDescriptors(one));
  return (t) =>
    prototypes.forEach((prototype, at) => {
      const current = Object.getOwnPropertyDescriptors(prototype);
      Object.defineProperties(prototype, originals[at]);
      t.after(() => Object.defineProperties(prototype, current));
    });
}
