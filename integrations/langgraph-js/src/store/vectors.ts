/** Embeds store items and scores them against a query. */

import { type IndexConfig, InMemoryStore, type PutOperation } from "@langchain/langgraph-checkpoint";
import { fromBase64, toBase64 } from "../common/text.js";

/** Returns the vectors of each item as base64 of 32-bit floats, using one call of the model. */
export async function embed(index: IndexConfig, puts: readonly PutOperation[]): Promise<string[][]> {
  const texts = await Promise.all(puts.map((one) => textsOf(index, one)));
  const distinct = [...new Set(texts.flat())];
  const vectors = distinct.length === 0 ? [] : await index.embeddings.embedDocuments(distinct);
  if (vectors.length !== distinct.length) {
    throw new Error(`the embedding model returned ${vectors.length} vectors for ${distinct.length} texts`);
  }
  const encoded = new Map(vectors.map((one, at) => [distinct[at], toBase64(new Uint8Array(Float32Array.from(one).buffer))]));
  return texts.map((some) => some.map((text) => encoded.get(text) as string));
}

/** Returns the highest cosine similarity between the query and the vectors, or `undefined` if there are none. */
export function score(query: readonly number[], vectors: readonly string[] = []): number | undefined {
  const scores = vectors.map((one) => cosine(query, new Float32Array(fromBase64(one).buffer)));
  return scores.length === 0 ? undefined : scores.reduce((best, one) => Math.max(best, one));
}

/** LangGraph does not export its full field path syntax, so this records which texts its own store would embed. */
async function textsOf(index: IndexConfig, operation: PutOperation): Promise<string[]> {
  let found: string[] = [];
  const embedDocuments = async (texts: string[]): Promise<number[][]> => {
    found = texts;
    return texts.map(() => []);
  };
  const embeddings = { embedDocuments } as IndexConfig["embeddings"];
  await new InMemoryStore({ index: { ...index, embeddings } }).batch([operation]);
  return found;
}

function cosine(query: readonly number[], vector: Float32Array): number {
  if (query.length !== vector.length) {
    throw new Error(
      `an item has a vector of ${vector.length} dimensions, but the query has ${query.length}; put the items again to re-embed them`,
    );
  }
  let [product, querySquares, squares] = [0, 0, 0];
  for (let at = 0; at < vector.length; at++) {
    const one = query[at] as number;
    const other = vector[at] as number;
    product += one * other;
    querySquares += one * one;
    squares += other * other;
  }
  return product === 0 ? 0 : product / Math.sqrt(querySquares * squares);
}
