/** Loads the optional package with the price tables. */

/** Returns the package, or undefined if it is not installed. */
export async function loadPriceTables(): Promise<unknown> {
  try {
    // esbuild includes the package only if its name is a literal, and tolerates its absence only inside `try`.
    return await import(/* webpackIgnore: true */ "@pydantic/genai-prices");
  } catch {
    return undefined;
  }
}
