/** The CommonJS form of `price-tables.ts`. The compiler would move its `import()` into a callback, outside the `try`. */

async function loadPriceTables(): Promise<unknown> {
  try {
    return require("@pydantic/genai-prices");
  } catch {
    return undefined;
  }
}

export = { loadPriceTables };
