import assert from "node:assert/strict";
import test from "node:test";
import { externalUrl, isReachable } from "../../main/resources/ui/links.js";

const reached = (/** @type {string[]} */ all, /** @type {string} */ here) => all.map(address => isReachable(address, all, here));

test("members on one machine and on machines of their own lead to each other", () => {
    assert.deepEqual(reached(["127.0.0.1:3030", "127.0.0.1:3031"], "localhost:3030"), [true, true]);
    assert.deepEqual(reached(["node1:3030", "node2:3030"], "node1.example.org:3030"), [true, true]);
});

test("behind published ports no address leads anywhere, and none is offered", () => {
    assert.deepEqual(reached(["n1:3030", "n2:3030", "n3:3030"], "localhost:3031"), [false, false, false]);
    assert.deepEqual(reached(["localhost:3030", "localhost:3030"], "localhost:3030"), [false, false]);
    assert.deepEqual(reached(["127.0.0.1:3030", ""], "dashboard.example.org"), [false, false]);
});

test("only web and mail addresses become links", () => {
    const safe = ["https://a.example/x", "HTTP://a.example", "mailto:a@a.example"];
    const others = [" java\tscript:alert(1)", "data:text/html,x", "file:///x", "//a.example", "/ui/", "https://bank.example@a.example", ""];
    assert.deepEqual([...safe, ...others].filter(externalUrl), safe);
});
