import assert from "node:assert/strict";
import test from "node:test";
import { PAGES_MAX, filledPage, firstOnPage, newestRows } from "../../main/resources/ui/paging.js";

/** Pages of which only one holds something, and where reading began. */
function pages(/** @type {number} */ filled, /** @type {number} */ count) {
    /** @type {(string | undefined)[]} */
    const asked = [];
    const read = async (/** @type {string | undefined} */ from) => {
        asked.push(from);
        const page = Number(from ?? 0);
        return { items: page === filled ? ["found"] : [], next: page + 1 < count ? String(page + 1) : null };
    };
    return { asked, read };
}

test("pages that hold nothing are passed over", async () => {
    const { asked, read } = pages(3, 100);
    assert.deepEqual(await filledPage(read, undefined), { items: ["found"], next: "4" });
    assert.deepEqual(asked, [undefined, "1", "2", "3"]);
    assert.deepEqual(await filledPage(read, "3"), { items: ["found"], next: "4" });
});

test("reading ends with the last page, and after some that hold nothing", async () => {
    const few = pages(-1, 2);
    assert.deepEqual(await filledPage(few.read, undefined), { items: [], next: null });
    assert.equal(few.asked.length, 2);

    const plural = pages(-1, 1_000);
    assert.deepEqual(await filledPage(plural.read, undefined), { items: [], next: String(PAGES_MAX) });
    assert.equal(plural.asked.length, PAGES_MAX);
});

test("each item is on one page", () => {
    assert.deepEqual([0, 1, 2, 100, 101, 200, 201].map(item => firstOnPage(item, 100)), [1, 1, 1, 1, 101, 101, 201]);
});

test("the oldest rows are let go, and never a part of a commit", () => {
    const rows = ["1", "2", "2", "2", "3"].map(at => ({ at }));
    assert.deepEqual(newestRows(rows, 1), rows.slice(4));
    assert.deepEqual(newestRows(rows, 2), rows.slice(1));
    assert.deepEqual(newestRows(rows, 4), rows.slice(1));
    assert.deepEqual(newestRows(rows, 9), rows);
    assert.deepEqual(newestRows([], 9), []);
});
