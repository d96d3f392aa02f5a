import assert from "node:assert/strict";
import test from "node:test";
import { count, applyPatch, rows, unchanged } from "../../main/resources/ui/diff.js";
import { parseValue } from "../../main/resources/ui/json.js";
import { random, randomValue, textOf } from "./values.js";

/** As the server compares: objects name by name, arrays from both ends. */
function patchOf(before, after, path = "") {
    if (before instanceof Map && after instanceof Map) {
        const at = name => `${path}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
        return [
            ...[...before.keys()].filter(name => !after.has(name)).map(name => step("remove", at(name))),
            ...[...after].flatMap(([name, member]) => (before.has(name) ? patchOf(before.get(name), member, at(name)) : [step("add", at(name), member)])),
        ];
    }
    if (Array.isArray(before) && Array.isArray(after)) {
        const isSame = (one, other) => textOf(one) === textOf(other);
        const shorter = Math.min(before.length, after.length);
        let head = 0;
        while (head < shorter && isSame(before[head], after[head])) {
            head++;
        }
        let tail = 0;
        while (tail < shorter - head && isSame(before.at(-1 - tail), after.at(-1 - tail))) {
            tail++;
        }
        const steps = [];
        for (let i = head; i < shorter - tail; i++) {
            steps.push(...patchOf(before[i], after[i], `${path}/${i}`));
        }
        for (let i = before.length - tail - 1; i >= shorter - tail; i--) {
            steps.push(step("remove", `${path}/${i}`));
        }
        for (let i = shorter - tail; i < after.length - tail; i++) {
            steps.push(step("add", `${path}/${i}`, after[i]));
        }
        return steps;
    }
    return textOf(before) === textOf(after) ? [] : [step("replace", path, after)];
}

const step = (op, path, value) => new Map([["op", op], ["path", path], ...(op === "remove" ? [] : [["value", value]])]);

/** One side of what is marked. */
function side(mark, isAfter) {
    if (mark.children) {
        const left = mark.children.filter(({ mark: child }) => child.state !== (isAfter ? "removed" : "added"));
        return Array.isArray(mark.value) ? left.map(child => side(child.mark, isAfter)) : new Map(left.map(({ name, mark: child }) => [name, side(child, isAfter)]));
    }
    return mark.state === "replaced" && !isAfter ? mark.was : mark.value;
}

/** Whatever the order of members. */
const sorted = value =>
    value instanceof Map ? new Map([...value].sort(([one], [other]) => (one < other ? -1 : 1)).map(([name, member]) => [name, sorted(member)])) : Array.isArray(value) ? value.map(sorted) : value;

test("a patch laid over what was there shows both sides", () => {
    const next = random(811);
    for (let i = 0; i < 2_000; i++) {
        const before = randomValue(next, 4);
        const after = randomValue(next, 4);
        const mark = applyPatch(before, patchOf(before, after));
        assert.equal(textOf(sorted(side(mark, true))), textOf(sorted(after)));
        assert.equal(textOf(sorted(side(mark, false))), textOf(sorted(before)));
    }
});

test("what was removed is not counted by the steps after it", () => {
    const mark = applyPatch([1, 2, 3], [step("remove", "/0"), step("add", "/1", 9), step("replace", "/2", 4)]);
    assert.equal(textOf(side(mark, true)), "[2,9,4]");
    assert.equal(textOf(side(mark, false)), "[1,2,3]");
});

test("what has not changed is folded, and what has is signed", () => {
    const before = parseValue('{"order":4471,"action":"wait","evidence":["a","b"],"ask_again_at":"x"}');
    const patch = parseValue(
        '[{"op":"remove","path":"/ask_again_at"},{"op":"replace","path":"/action","value":"refund"},{"op":"add","path":"/amount","value":129.90},{"op":"add","path":"/evidence/2","value":"c"}]',
    );
    const mark = applyPatch(before, patch);

    assert.deepEqual(count(mark), { added: 2, removed: 1, replaced: 1 });
    assert.deepEqual(
        rows(mark, true).map(({ state, label, was, text }) => [state, label + (was ? `${was} -> ` : "") + text]),
        [
            ["same", "{"],
            ["same", '"order": 4471'],
            ["replaced", '"action": "wait" -> "refund"'],
            ["same", '"evidence": ['],
            ["fold", "2 items unchanged"],
            ["added", '"c"'],
            ["same", "]"],
            ["removed", '"ask_again_at": "x"'],
            ["added", '"amount": 129.90'],
            ["same", "}"],
        ],
    );
});

test("a first value is all new, and one that stays has no signs", () => {
    assert.deepEqual(new Set(rows(applyPatch(undefined, parseValue('[{"op":"replace","path":"","value":{"a":[1,2]}}]')), true).map(row => row.state)), new Set(["added"]));
    assert.deepEqual(new Set(rows(unchanged(parseValue('{"a":1,"b":2,"c":3,"d":4,"e":5}')), true).map(row => row.state)), new Set(["same"]));
});

test("a text of megabytes is cut with its length", () => {
    const [row] = rows(unchanged("x".repeat(100_000)), false);
    assert.ok(row.text.length < 2_100);
    assert.match(row.text, /98,000 more characters/);
    assert.equal(rows(unchanged(["x".repeat(5_000)]), false, 5_000)[1].text.length, 5_002);
});
