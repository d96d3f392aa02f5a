import assert from "node:assert/strict";
import test from "node:test";
import { JAVASCRIPT, readCheckpoint } from "../../main/resources/ui/conversations/langgraph.js";
import { readItems, readList } from "../../main/resources/ui/conversations/ranges.js";
import { stepsOfItems } from "../../main/resources/ui/conversations/steps.js";

/** An AgentStore over some entries, which counts the entries that it returns. */
function storeOf(entries) {
    const all = entries.map(([key, value]) => ({ value, ms: 0, ref: { key } }));
    const counted = found => ((store.reads += found.length), found);
    const store = {
        reads: 0,
        get: async key => counted(all.filter(item => item.ref.key === key))[0],
        async scan(prefix, { limit, after, isReversed } = {}) {
            const isBeyond = key => !after || (isReversed ? key < after : key > after);
            return counted((isReversed ? all.toReversed() : all).filter(({ ref }) => ref.key.startsWith(prefix) && isBeyond(ref.key)).slice(0, limit));
        },
    };
    return store;
}

const numbers = (first, last) => Array.from({ length: last - first + 1 }, (_, index) => first + index);
const listOf = all => storeOf(all.map(number => [`i/${String(number).padStart(19, "0")}`, number]));
const tail = count => ({ firstOf: last => last - count + 1 });
const shown = ({ items, hasEarlier }) => [items.map(item => item.value), hasEarlier];

test("a list reports earlier items only if it has some", async () => {
    assert.deepEqual(shown(await readList(listOf([1, 2, 3]), "i/", tail(3))), [[1, 2, 3], false]);
    assert.deepEqual(shown(await readList(listOf([0, 1, 2, 3]), "i/", tail(3))), [[1, 2, 3], true]);
    assert.deepEqual(shown(await readList(listOf([1, 7, 9]), "i/", tail(3))), [[7, 9], true]);
    assert.deepEqual(shown(await readList(listOf(numbers(1, 9)), "i/", tail(5), { least: 6, last: 7 })), [[6, 7], false]);
    assert.deepEqual(shown(await readList(listOf([1, 2]), "i/", tail(5), { least: 3 })), [[], false]);
    assert.deepEqual(shown(await readList(listOf([]), "i/", tail(5))), [[], false]);
});

test("scattered items are read without those between them", async () => {
    const store = listOf(numbers(1, 2_000));

    assert.deepEqual((await readItems(store, "i/", [1, 2_000, 1_997, 1_998, 1])).map(item => item.value), [1, 2_000, 1_997, 1_998, 1]);
    assert.equal(store.reads, 5);
});

test("only the segments of a LangGraph.js list that a range touches are read", async () => {
    const segments = numbers(0, 99).map(index => [`s/${index}`, { json: numbers(index * 20 + 1, index * 20 + 20) }]);
    const record = { checkpoint: { json: { channel_versions: { messages: 3 } } } };
    const store = storeOf([["c//a", record], ["v//messages/3", { segments: segments.map((_, index) => [String(index), 20, 0]) }], ...segments]);
    const end = await readCheckpoint(JAVASCRIPT, store, { id: "a" }, tail(30));

    assert.deepEqual(shown(end), [numbers(1_971, 2_000), true]);
    assert.deepEqual(end.items.map(item => item.position), numbers(1_971, 2_000));
    assert.equal(store.reads, 4);
    assert.deepEqual(shown(await readCheckpoint(JAVASCRIPT, store, { id: "a" }, { limit: 4 })), [[1, 2, 3, 4], false]);
});

test("a step keeps its id when earlier messages are loaded", () => {
    const call = { "@message": "ai", content: "", tool_calls: [{ id: "1", name: "a", args: {} }] };
    const items = ["hello", call, { "@message": "tool", tool_call_id: "1", content: "A" }, "bye"].map((value, index) => ({ value, ms: 0, ref: {}, position: index + 7 }));
    const ids = from => stepsOfItems(items.slice(from)).map(step => [step.id, step.lastId]);

    assert.deepEqual(ids(0), [[7, 7], [8, 8], [8.0001, 9], [10, 10]]);
    assert.deepEqual(ids(2), [[9, 9], [10, 10]]);
});
