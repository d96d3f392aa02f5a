/** The store's order, limits, values and semantic search. */

import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { LimitExceeded, Statehouse } from "statehouse-client";
import { expect, test, vi } from "vitest";
import { StatehouseSaver, StatehouseStore } from "../src/index.js";
import { embeddings, metered, options } from "./common.js";

test("items are put, found, listed and deleted", async () => {
  const store = new StatehouseStore(options());
  await store.put(["users", "ada"], "taste/food", { food: "soup", stars: 5 });
  await store.put(["users", "bob"], "taste", { food: "fish", stars: 3 });
  await store.put(["users"], "count", { number: 2 });
  await store.put(["users", "ada"], "taste/food", { food: "soup", stars: 4 });

  const item = await store.get(["users", "ada"], "taste/food");
  expect(item).toMatchObject({ key: "taste/food", namespace: ["users", "ada"], value: { food: "soup", stars: 4 } });
  expect(item?.updatedAt.getTime()).toBeGreaterThanOrEqual(item?.createdAt.getTime() ?? 0);
  expect(await store.get(["users"], "none")).toBeNull();

  const keys = async (filter?: object) => (await store.search(["users"], filter && { filter })).map((one) => one.key);
  expect(await keys()).toEqual(["taste/food", "count", "taste"]);
  expect(await keys({ stars: { $gte: 4 } })).toEqual(["taste/food"]);
  expect(await keys({ food: "fish" })).toEqual(["taste"]);
  expect(await store.search(["use"])).toEqual([]);
  expect(await keys({ food: { $in: ["soup", "rice"] } })).toEqual(["taste/food"]);
  expect(await keys({ food: { $nin: ["soup"] } })).toEqual(["count", "taste"]);
  expect(await keys({ food: { $gt: "rice" } })).toEqual(["taste/food"]);
  for (const query of ["", "soup"]) {
    expect(await store.search(["users"], { query })).toEqual(await store.search(["users"]));
  }

  expect(await store.listNamespaces()).toEqual([["users"], ["users", "ada"], ["users", "bob"]]);
  expect(await store.listNamespaces({ prefix: ["users", "*"], suffix: ["bob"] })).toEqual([["users", "bob"]]);
  expect(await store.listNamespaces({ maxDepth: 1 })).toEqual([["users"]]);

  await store.delete(["users", "bob"], "taste");
  expect(await keys()).toEqual(["taste/food", "count"]);
});

test("an integer that a number does not hold exactly is found, and can be shown", async () => {
  const store = new StatehouseStore(options());
  await store.put(["a"], "k", { large: 2n ** 60n });
  const [found] = await store.search(["a"], { filter: { large: 2 ** 60 } });
  expect(JSON.stringify(found?.value)).toBe(`{"large":${2 ** 60}}`);
});

test("a text that was cut through an emoji is kept, and an item without a value is refused", async () => {
  const store = new StatehouseStore(options());
  const value = { note: "\u{1f642}".slice(0, 1), stars: 5 };
  await store.put(["a"], "k", value);
  await expect(store.put(["a"], "none", undefined as never)).rejects.toThrow("an item needs a value");
  const found = await store.search(["a"], { filter: { stars: 5 } });
  expect(found.map((one) => one.value)).toEqual([value]);
});

test("a batch reads the state before its writes", async () => {
  const store = new StatehouseStore(options());
  const key = { namespace: ["a"], key: "k" };
  const [before, , after] = await store.batch([key, { ...key, value: { n: 1 } }, key]);
  expect([before, after]).toEqual([null, null]);
  expect((await store.get(["a"], "k"))?.value).toEqual({ n: 1 });
});

test.each([
  [1001, 1],
  [45, 100_000],
])("a node puts %i items of %i characters at once", async (count, length) => {
  const store = new StatehouseStore(options());
  const value = { text: "x".repeat(length) };
  await new StateGraph(Annotation.Root({ n: Annotation<number> }))
    .addNode("ingest", async (_, config) => {
      await Promise.all(Array.from({ length: count }, (_, n) => config.store?.put(["docs"], `k${n}`, value)));
      return {};
    })
    .addEdge(START, "ingest")
    .compile({ store })
    .invoke({ n: 1 });
  expect((await store.search(["docs"], { limit: 2000 })).map((one) => one.value)).toEqual(Array(count).fill(value));
});

test("a page of a search does not read the whole namespace", async () => {
  const { opened, cost } = metered();
  const store = new StatehouseStore(opened);
  await store.batch(Array.from({ length: 200 }, (_, n) => ({ namespace: ["a"], key: `k${n}`, value: { n } })));
  const [page, all] = [
    await cost(() => store.search(["a"], { limit: 5 })),
    await cost(() => store.search(["a"], { limit: 200 })),
  ];
  expect(page.received).toBeLessThan(all.received / 20);
});

test("a query ranks up to searchItemsMax items, and those without vectors last", async () => {
  const store = new StatehouseStore({ ...options(), index: { dims: 5, embeddings, fields: ["text"] }, searchItemsMax: 3 });
  await store.put(["a"], "hidden", { text: "soup" }, false);
  await store.put(["a"], "fish", { text: "fish" });
  await store.put(["a"], "soup", { text: "soup" });
  const found = await store.search(["a"], { query: "sour" });
  expect(found.map(({ key, score }) => `${key} ${score}`)).toEqual(["soup 1", "fish 0", "hidden undefined"]);
  await store.put(["a"], "rice", { text: "rice" });
  await expect(store.search(["a"], { query: "sour" })).rejects.toThrow(LimitExceeded);
  expect(await store.search(["a"], { query: "sour", filter: { text: "rice" } })).toHaveLength(1);
});

test("the saver and the store each warn once if they override the client's namespace", () => {
  const warnings: string[] = [];
  const spy = vi.spyOn(console, "warn").mockImplementation((text) => warnings.push(text));
  const client = new Statehouse({ ...options(), namespace: "staging" });
  for (const Adapter of [StatehouseSaver, StatehouseStore, StatehouseSaver]) {
    new Adapter({ client });
  }
  spy.mockRestore();
  expect(warnings.map((text) => /data in '(.*?)'/.exec(text)?.[1])).toEqual(["langgraph-js", "langgraph-js-store"]);
});
